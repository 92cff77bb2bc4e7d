package io.ibid.postgres.push;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.session.PushLedger;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Removes from an event the writes that PostgreSQL has already, according to the {@link PushLedger}. Used once. */
final class DuplicateWrites {

    private final ConnectorEvent event;

    /** The paths with a write that PostgreSQL has, wholly or in part. */
    private final Set<Path> repeated = new HashSet<>();

    /** The paths with a write that PostgreSQL lacks, other than an increment. */
    private final SortedSet<Path> assigned = new TreeSet<>();

    /** For each counter, the sum of the increments that PostgreSQL lacks. */
    private final Map<Path, Long> increments = new HashMap<>();

    private final Set<Path> restarted = new HashSet<>();

    private DuplicateWrites(ConnectorEvent event) {
        this.event = event;
    }

    /** @param pushed see {@link PushLedger#findPushed} */
    static List<PendingChange> remove(List<PendingChange> changes, Map<Long, List<PushLedger.@Nullable Entry>> pushed) {
        return changes.stream()
                .map(pending -> {
                    List<PushLedger.@Nullable Entry> entries = pushed.get(pending.sequence());
                    RowChange change = pending.change();
                    return entries == null
                            ? pending
                            : new PendingChange(
                                    pending.sequence(), new RowChange(change.table(), remove(change.event(), entries)));
                })
                .toList();
    }

    private static ConnectorEvent remove(ConnectorEvent event, List<PushLedger.@Nullable Entry> entries) {
        if (isDuplicate(event, entries)) {
            return withoutChange(event);
        }
        if (event.origin() == ConnectorEvent.Origin.STORE) {
            return event; // a statement is pushed as a whole, and its writes do not name each path
        }
        DuplicateWrites duplicates = new DuplicateWrites(event);
        for (int i = 0; i < entries.size(); i++) {
            duplicates.add(event.writes().get(i), entries.get(i));
        }
        return duplicates.repeated.isEmpty() ? event : duplicates.rest();
    }

    private static ConnectorEvent withoutChange(ConnectorEvent event) {
        Value.Struct same = Objects.requireNonNullElse(event.before(), Value.Struct.EMPTY);
        return new ConnectorEvent(event.commit(), event.key(), same, same, false, event.origin(), event.writes());
    }

    /** Whether PostgreSQL has all writes. An event of a copy that has none only repeats PostgreSQL's own earlier values. */
    private static boolean isDuplicate(ConnectorEvent event, List<PushLedger.@Nullable Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            PushLedger.Entry pushed = entries.get(i);
            if (pushed == null || !pushed.covers(event.writes().get(i))) {
                return false;
            }
        }
        return true;
    }

    private void add(FieldWrite write, PushLedger.@Nullable Entry pushed) {
        FieldWrite.CounterShare share = write.share();
        if (pushed != null && pushed.hlc() >= write.dot().hlc()) {
            repeated.add(write.path());
        } else if (share == null) {
            assigned.add(write.path());
        } else if (pushed != null && pushed.hlc() > share.knownHlc() && pushed.epochHlc() == share.epochHlc()) {
            repeated.add(write.path());
            increments.merge(write.path(), share.after() - pushed.total(), Long::sum);
        } else if (event.isHusk() && share.knownHlc() != 0) {
            assigned.add(write.path()); // the deletion has removed the share's earlier total
        } else {
            increments.merge(write.path(), share.after() - share.before(), Long::sum);
            if (share.epochHlc() != 0) {
                restarted.add(write.path());
            }
        }
    }

    private ConnectorEvent rest() {
        Value.Struct before = event.before();
        Value.Struct after = event.after();
        if (before != null && after != null) {
            ConnectorEvent rest = event.between(before, withoutDuplicates(before, after));
            Value.Struct insert = repeated.contains(Path.ROOT) ? null : event.concurrentInsert();
            return insert == null ? rest : rest.withConcurrentInsert(insert);
        }
        if (after != null && event.isHusk()) {
            // A husk's event deletes no row, so only its fields count.
            assigned.remove(Path.ROOT);
            return assigned.isEmpty() && increments.isEmpty()
                    ? withoutChange(event)
                    : event.between(withoutNewWrites(after), after);
        }
        if (!repeated.contains(Path.ROOT) || assigned.contains(Path.ROOT)) {
            return event;
        }
        // PostgreSQL has had this insert or deletion, and the row may have gone or come back since.
        return after == null ? event.between(before, before) : event.between(withoutNewWrites(after), after);
    }

    /** Returns the document that the new writes alone would have made. */
    private Value.Struct withoutDuplicates(Value.Struct before, Value.Struct after) {
        Map<Path, Value> rest = new HashMap<>();
        for (Path path : repeated) {
            Long increment = increments.get(path);
            Path outermost = outermostWithoutNewWrite(path);
            if (increment != null) {
                rest.put(path, Value.of(number(path.valueIn(before)) + increment));
            } else if (outermost != null) {
                rest.put(outermost, outermost.valueIn(before));
            }
        }
        return Path.setAll(after, rest);
    }

    private @Nullable Path outermostWithoutNewWrite(Path path) {
        for (int depth = 1; depth <= path.depth(); depth++) {
            Path prefix = new Path(path.keys().subList(0, depth));
            SortedSet<Path> from = assigned.tailSet(prefix);
            if ((from.isEmpty() || !from.first().startsWith(prefix))
                    && increments.keySet().stream().noneMatch(counter -> counter.startsWith(prefix))) {
                return prefix;
            }
        }
        return null;
    }

    /** Returns a document that differs from this one in the new writes alone, which makes an update of an insert. */
    private Value.Struct withoutNewWrites(Value.Struct after) {
        Map<Path, Value> earlier = new HashMap<>();
        for (Path path : assigned) {
            earlier.put(path, ColumnValues.UNKNOWN);
        }
        for (Map.Entry<Path, Long> increment : increments.entrySet()) {
            Path path = increment.getKey();
            boolean isAssigned = assigned.contains(path) || (restarted.contains(path) && !repeated.contains(path));
            Value start =
                    isAssigned ? ColumnValues.UNKNOWN : Value.of(number(path.valueIn(after)) - increment.getValue());
            earlier.put(path, start);
        }
        return Path.setAll(after, earlier);
    }

    private static long number(Value value) {
        Long number = ColumnValues.difference(Value.of(0), value);
        return number == null ? 0 : number;
    }
}
