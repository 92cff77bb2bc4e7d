package io.ibid.postgres.pull;

import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whose work a resync overwrites when it makes a row and its document equal. A difference alone is no loss: the
 * losing side may only be stale. Pure.
 *
 * @param row with the pending events replayed on it; null if there is none
 * @param document null if it is deleted or a husk
 * @param undelivered the document's {@link LostWrites}
 * @param isExact whether a ledger has followed the document from its start. Otherwise those writes may be delivered
 */
record RowConflict(
        Layout layout,
        Value.@Nullable Struct row,
        Value.@Nullable Struct document,
        List<FieldWrite> undelivered,
        boolean isExact) {
    /**
     * What matters of a table.
     *
     * @param columns the writable columns, by each of their present and former names
     * @param computed the columns that only PostgreSQL writes
     */
    record Layout(Map<String, String> columns, Set<String> counters, Set<String> computed, boolean hasSequenceKey) {
        static Layout of(Table table) {
            Layout layout = new Layout(new HashMap<>(), new HashSet<>(), new HashSet<>(), table.hasSequenceKey());
            for (Column column : table.columns()) {
                if (column.isGenerated() || column.isReadOnly()) {
                    layout.computed.add(column.name());
                    continue;
                }
                layout.columns.put(column.name(), column.name());
                table.formerNames(column).forEach(former -> layout.columns.putIfAbsent(former, column.name()));
                if (column.isCounter()) {
                    layout.counters.add(column.name());
                }
            }
            return layout;
        }
    }

    enum Reason {
        /** The losing side is equal or stale. */
        NO_LOSS(""),
        LOST_INSERT("a resync has kept the values of PostgreSQL, which lacks this insert"),
        LOST_UPDATE("a resync has kept the values of PostgreSQL, which lacks this update"),
        LOST_DELETION("a resync has kept the values of PostgreSQL, which lacks this deletion"),
        OVERTAKEN_UPDATE(
                "a resync has kept the values of PostgreSQL, which lacks this update, and may have changed the row since"),
        OVERTAKEN_DELETION(
                "a resync has kept the values of PostgreSQL, which lacks this deletion, and may have changed the row since"),
        LOST_WITHOUT_ROW("a resync has kept the values of PostgreSQL, which lacks this update and its row"),
        UNVERIFIED("a resync has kept the values of PostgreSQL, and no ledger tells whether these are newer"),
        REPLACED("the table or a partition was replaced or truncated, and lacks this write"),
        MAYBE_ROLLED_BACK(
                "a resync has kept the values of Ibid; PostgreSQL had these after its rollback, and they may be outdated"),
        OVERWRITTEN_ROW("a resync has kept the values of Ibid, and has overwritten these in PostgreSQL");

        final String message;

        Reason(String message) {
            this.message = message;
        }
    }

    /** The write that a retry would repeat, as a change between two documents. Null stands for no document. */
    record Outcome(Reason reason, Value.@Nullable Struct before, Value.@Nullable Struct after) {
        static final Outcome NONE = new Outcome(Reason.NO_LOSS, null, null);
    }

    /** @param beforePending the document or its husk without its pending events, which have outcomes of their own */
    Outcome keepingPostgres(Value.@Nullable Struct beforePending) {
        if (isExact && document == null && row != null && hasUndeliveredRoot()) {
            return new Outcome(Reason.LOST_DELETION, row, null);
        }
        if (document == null || row == null) {
            return beforePending == null ? Outcome.NONE : withoutRow(withoutComputed(beforePending));
        }
        Value.Struct wanted = withUndelivered(row, document, path -> true);
        if (isExact && layout.hasSequenceKey && hasUndeliveredRoot()) {
            // The sequence has given the key to another row since. Pending events may have replaced all inserted
            // values.
            Value.Struct inserted = Objects.requireNonNullElse(beforePending, document);
            return differs(row, assignedPaths(document).isEmpty() ? inserted : wanted)
                    ? new Outcome(Reason.LOST_INSERT, null, withoutComputed(inserted))
                    : Outcome.NONE;
        }
        if (!differs(row, wanted)) {
            return Outcome.NONE;
        }
        return isExact
                ? new Outcome(Reason.LOST_UPDATE, row, wanted)
                : new Outcome(Reason.UNVERIFIED, unknownWhereChanged(row, wanted), wanted);
    }

    /** Like {@link #keepingPostgres}, for a row that may be newer than the lost writes. A retry may only add to it. */
    Outcome keepingNewerRow(Value.@Nullable Struct beforePending) {
        Outcome lost = keepingPostgres(beforePending);
        if (lost.reason == Reason.LOST_DELETION) {
            return new Outcome(Reason.OVERTAKEN_DELETION, row, null);
        }
        if (lost.reason != Reason.LOST_UPDATE || row == null || document == null) {
            return lost;
        }
        Map<Path, Value> unseen = new HashMap<>();
        for (Path path : assignedPaths(document)) {
            Value present = inRow(path).valueIn(row);
            if (!(present instanceof Value.Missing) && !ColumnValues.areSame(present, path.valueIn(document))) {
                unseen.put(inRow(path), ColumnValues.UNKNOWN);
            }
        }
        return unseen.isEmpty() ? lost : new Outcome(Reason.OVERTAKEN_UPDATE, Path.setAll(row, unseen), lost.after);
    }

    /** Like {@link #keepingPostgres}, for a table that has replaced the one to which the writes were delivered. */
    Outcome keepingReplacement() {
        if (document == null) {
            return row != null && hasUndeliveredRoot() ? new Outcome(Reason.REPLACED, row, null) : Outcome.NONE;
        }
        Outcome lost = keepingPostgres(document);
        if (lost.reason == Reason.NO_LOSS) {
            return lost;
        }
        // The sequence may have given the key to another row, whose values no retry may replace.
        boolean isSameRow = row != null && !(layout.hasSequenceKey && hasUndeliveredRoot());
        return new Outcome(Reason.REPLACED, isSameRow ? row : lost.before, lost.after);
    }

    /** A retry replaces only the values that its write has seen, so it refuses a write from this document. */
    private Value.Struct unknownWhereChanged(Value.Struct before, Value.Struct after) {
        Value.Struct unknown = before;
        for (String column : layout.columns.values()) {
            unknown = ColumnValues.areSame(before.get(column), after.get(column))
                    ? unknown
                    : unknown.with(column, ColumnValues.UNKNOWN);
        }
        return unknown;
    }

    private Outcome withoutRow(Value.Struct values) {
        if (document != null && hasUndeliveredRoot()) {
            return new Outcome(isExact ? Reason.LOST_INSERT : Reason.UNVERIFIED, null, values);
        }
        Map<Path, Value> earlier = new HashMap<>();
        increments()
                .forEach((counter, sum) -> earlier.put(Path.of(counter), ColumnValues.minus(values.get(counter), sum)));
        assignedPaths(values).forEach(path -> earlier.put(path, ColumnValues.UNKNOWN));
        return earlier.isEmpty()
                ? Outcome.NONE
                : new Outcome(
                        isExact ? Reason.LOST_WITHOUT_ROW : Reason.UNVERIFIED, Path.setAll(values, earlier), values);
    }

    /**
     * A row is stale where it only lacks undelivered writes. Without earlier versions, such a write wins as in any push.
     *
     * @param earlier the versions of the document before each of its dropped events
     */
    Outcome keepingIbid(Supplier<Stream<Value.Struct>> earlier) {
        Value.Struct loser = row;
        if (loser == null) {
            return Outcome.NONE;
        }
        Predicate<Predicate<Value.Struct>> wasSeen = test -> earlier.get().anyMatch(test)
                || (isExact && earlier.get().findAny().isEmpty());
        if (document == null) {
            return hasUndeliveredRoot() && wasSeen.test(version -> !differs(version, loser))
                    ? Outcome.NONE
                    : new Outcome(Reason.OVERWRITTEN_ROW, null, withoutComputed(loser));
        }
        Value.Struct pushed = hasUndeliveredRoot()
                ? loser
                : withUndelivered(
                        loser,
                        document,
                        path -> wasSeen.test(version -> ColumnValues.areSame(
                                path.valueIn(version), inRow(path).valueIn(loser))));
        Value.Struct wanted = document;
        for (String column : layout.columns.values()) {
            wanted = ColumnValues.isNull(pushed.get(column)) ? wanted : wanted.with(column, pushed.get(column));
        }
        // Two inserts of a sequence key mean two rows, so no retry may give one the values of the other.
        Value.Struct replaced =
                layout.hasSequenceKey && hasUndeliveredRoot() ? unknownWhereChanged(document, wanted) : document;
        return differs(document, wanted) ? new Outcome(Reason.OVERWRITTEN_ROW, replaced, wanted) : Outcome.NONE;
    }

    /** A row may be older than any version of its document, or newer. So its values are listed, but no retry writes them. */
    Outcome keepingIbidAfterRollback() {
        Value.Struct overwritten = keepingIbid(Stream::empty).after();
        return overwritten == null
                ? Outcome.NONE
                : new Outcome(
                        Reason.MAYBE_ROLLED_BACK,
                        unknownWhereChanged(Objects.requireNonNullElse(document, Value.Struct.EMPTY), overwritten),
                        overwritten);
    }

    /** Returns a row as the undelivered increments, and the chosen undelivered assignments, would have left it. */
    private Value.Struct withUndelivered(Value.Struct start, Value.Struct written, Predicate<Path> isChosen) {
        Map<Path, Value> values = new HashMap<>();
        increments()
                .forEach((counter, sum) -> values.put(
                        Path.of(counter),
                        ColumnValues.minus(
                                ColumnValues.isNull(start.get(counter)) ? Value.of(0) : start.get(counter), -sum)));
        assignedPaths(written).stream()
                .filter(isChosen)
                .forEach(path -> values.put(inRow(path), path.valueIn(written)));
        return Path.setAll(start, values);
    }

    /** Whether the document's insert or deletion is undelivered. */
    private boolean hasUndeliveredRoot() {
        return undelivered.stream().anyMatch(write -> write.path().depth() == 0);
    }

    /** Returns the sum of each counter's undelivered increments, unless it is 0. */
    private Map<String, Long> increments() {
        Map<String, Long> sums = new HashMap<>();
        for (FieldWrite write : undelivered) {
            FieldWrite.CounterShare share = write.share();
            if (share != null && isIncrement(write)) {
                sums.merge(inRow(write.path()).key(0), share.after() - share.before(), Long::sum);
            }
        }
        sums.values().removeIf(sum -> sum == 0);
        return sums;
    }

    /** An insert assigns its counters, as an upsert does. */
    private boolean isIncrement(FieldWrite write) {
        return isExact
                && write.share() != null
                && write.path().depth() == 1
                && layout.counters.contains(inRow(write.path()).key(0))
                && (document == null || !hasUndeliveredRoot());
    }

    /** Returns the innermost assigned paths, since other members of their maps may be stale. A removed map counts as a whole. */
    private SortedSet<Path> assignedPaths(Value.Struct written) {
        SortedSet<Path> paths = new TreeSet<>();
        for (FieldWrite write : undelivered) {
            Path path = write.path();
            if (path.depth() > 0 && layout.columns.containsKey(path.key(0)) && !isIncrement(write)) {
                while (path.depth() > 1 && !(parentOf(path).valueIn(written) instanceof Value.Struct)) {
                    path = parentOf(path);
                }
                paths.add(path);
            }
        }
        for (Path path : List.copyOf(paths)) {
            for (Path outer = parentOf(path); outer.depth() > 0; outer = parentOf(outer)) {
                paths.remove(outer);
            }
        }
        return paths;
    }

    private static Path parentOf(Path path) {
        return new Path(path.keys().subList(0, path.depth() - 1));
    }

    /** Returns a path under the present name of its column. */
    private Path inRow(Path path) {
        List<String> keys = new ArrayList<>(path.keys());
        keys.set(0, layout.columns.getOrDefault(path.key(0), path.key(0)));
        return new Path(keys);
    }

    private boolean differs(Value.Struct one, Value.Struct other) {
        return layout.columns.values().stream()
                .anyMatch(column -> !ColumnValues.areSame(one.get(column), other.get(column)));
    }

    private Value.Struct withoutComputed(Value.Struct values) {
        Value.Struct rest = values;
        for (String column : layout.computed) {
            rest = rest.with(column, Value.MISSING);
        }
        return rest;
    }
}
