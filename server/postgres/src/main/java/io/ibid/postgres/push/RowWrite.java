package io.ibid.postgres.push;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.UnfitValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What PostgreSQL accepts or refuses as one statement: an event, or those of its writes that were made at some of its
 * times. Steps are compared by identity. Immutable.
 */
final class RowWrite {
    /** The order of commits, and in each that of writing. The writes of a transaction have none, so its deletions go last. */
    static final Comparator<RowWrite> IN_ORDER = Comparator.<RowWrite>comparingLong(step -> step.commitStart)
            .thenComparingLong(RowWrite::time)
            .thenComparing(RowWrite::isDeletion)
            .thenComparingLong(RowWrite::sequence);

    /**
     * What one transaction has left in a column.
     *
     * @param field the name under which the event writes the column
     * @param increment null if the column is assigned
     */
    private record Edit(long time, String field, @Nullable Long increment) {}

    private final PendingChange whole;

    /** The sequence number with which the commit begins in its batch. */
    private final long commitStart;

    private final RowChange change;
    private final long time;

    /** Null if this step is the whole event. */
    private final @Nullable List<Edit> edits;

    private final Map<List<Column>, String> upserts;
    private final @Nullable RowStatement statement;
    private final @Nullable Refusal unfit;

    /** @param upserts see {@link RowStatement#of} */
    RowWrite(PendingChange whole, long commitStart, Map<List<Column>, String> upserts) {
        this(whole, commitStart, whole.change(), ConnectorEvents.timeOf(whole.change()), null, upserts);
    }

    private RowWrite(
            PendingChange whole,
            long commitStart,
            RowChange change,
            long time,
            @Nullable List<Edit> edits,
            Map<List<Column>, String> upserts) {
        this.whole = whole;
        this.commitStart = commitStart;
        this.change = change;
        this.time = time;
        this.edits = edits;
        this.upserts = upserts;
        RowStatement converted = null;
        Refusal refusal = null;
        try {
            converted = RowStatement.of(new PendingChange(whole.sequence(), change), upserts);
            // An upsert would run the triggers of a log for an entry that it has already.
            converted = converted != null && change.table().isLog() ? converted.withoutUpdate() : converted;
        } catch (UnfitValue e) {
            refusal = new Refusal(e.sqlState(), null, String.valueOf(e.getMessage()));
        }
        boolean isStale = !whole.staleColumns().isEmpty()
                && change.writtenColumns().stream().anyMatch(whole.staleColumns()::contains);
        this.statement = converted;
        PendingChange.Dangling dangling = whole.dangling();
        this.unfit =
                dangling != null && dangling.isIn(change) ? dangling.refusal() : isStale ? StaleWrites.STALE : refusal;
    }

    PendingChange whole() {
        return whole;
    }

    RowChange change() {
        return change;
    }

    Table table() {
        return change.table();
    }

    DocumentKey key() {
        return whole.key();
    }

    long sequence() {
        return whole.sequence();
    }

    long time() {
        return time;
    }

    /** Returns null if a value does not fit, or if the step changes no column that can be written. */
    @Nullable
    RowStatement statement() {
        return statement;
    }

    /** Returns the refusal of a value that its column cannot hold or that is stale, or null. */
    @Nullable
    Refusal unfit() {
        return unfit;
    }

    boolean isWhole() {
        return edits == null;
    }

    boolean isInsert() {
        return change.event().before() == null;
    }

    boolean isDeletion() {
        return whole.isDeletion();
    }

    /** Whether this updates the row that another step of its event inserts. */
    boolean followsOwnInsert() {
        return !isInsert() && whole.change().event().before() == null;
    }

    boolean sharesTransactionWith(RowWrite other) {
        return time == other.time && whole.commit() == other.whole.commit();
    }

    /** Whether the row's values depend on the order of this step and another of the same document. */
    boolean conflictsWith(RowWrite other) {
        if (isDeletion() || other.isDeletion()) {
            return true;
        }
        List<Column> others = other.change.writtenColumns();
        return change.writtenColumns().stream()
                .anyMatch(column -> others.contains(column)
                        && (change.increment(column) == null || other.change.increment(column) == null));
    }

    /** Whether this is a whole event that several transactions have written. */
    boolean isDivisible() {
        ConnectorEvent event = change.event();
        return isWhole()
                && !isDeletion()
                && !table().isLog()
                && !change.isCollision()
                && !isMergedOrphan()
                && event.origin() == ConnectorEvent.Origin.MERGE
                && event.writes().stream().anyMatch(write -> write.dot().hlc() != time);
    }

    /** Whether this is the insert of a refused child, which has merged with the other parent's child of the same id. */
    private boolean isMergedOrphan() {
        PendingChange.Dangling dangling = whole.dangling();
        return dangling != null
                && dangling.columns().isEmpty()
                && change.event().concurrentInsert() != null;
    }

    /** Whether the event has a write at or before a time, and another after it. */
    boolean spans(long hlc) {
        List<FieldWrite> writes = change.event().writes();
        return writes.stream().anyMatch(write -> write.dot().hlc() <= hlc)
                && writes.stream().anyMatch(write -> write.dot().hlc() > hlc);
    }

    /**
     * Returns a step for each time at which the event was written, in their order.
     *
     * @param required the columns that an insert cannot leave out, although their values were written later
     */
    List<RowWrite> divide(Collection<Column> required) {
        List<String> requiredFields =
                required.stream().map(whole.change()::field).toList();
        SortedMap<Long, List<Edit>> byTime = new TreeMap<>();
        if (isInsert()) {
            byTime.put(time, new ArrayList<>());
        }
        for (Edit edit : allEdits()) {
            boolean joinsInsert =
                    isInsert() && (edit.time < time || (edit.increment == null && requiredFields.contains(edit.field)));
            byTime.computeIfAbsent(joinsInsert ? time : edit.time, any -> new ArrayList<>())
                    .add(edit);
        }
        List<RowWrite> steps = new ArrayList<>();
        byTime.forEach((at, some) -> steps.add(part(at, some, isInsert() && at == time)));
        steps.removeIf(step -> step.statement == null && step.unfit == null);
        return steps.size() < 2 ? List.of(this) : steps;
    }

    /** Joins parts of one event, given in their order. */
    static RowWrite join(List<RowWrite> parts) {
        RowWrite first = parts.getFirst();
        return first.part(first.time, editsOf(parts), first.isInsert());
    }

    /** Describes parts of one event as {@link Refusal#part} does. */
    static Value.Struct describe(List<RowWrite> parts) {
        return describeEdits(editsOf(parts));
    }

    private static List<Edit> editsOf(List<RowWrite> parts) {
        return parts.stream()
                .flatMap(part -> Objects.requireNonNull(part.edits).stream())
                .toList();
    }

    private static Value.Struct describeEdits(List<Edit> edits) {
        Value.Struct columns = Value.Struct.EMPTY;
        for (Edit edit : edits) {
            String name = edit.field;
            long sum = columns.get(name) instanceof Value.Int(long earlier) ? earlier : 0;
            columns = columns.with(name, edit.increment == null ? Value.NULL : Value.of(sum + edit.increment));
        }
        return columns;
    }

    private RowWrite part(long at, List<Edit> some, boolean inserts) {
        RowChange all = whole.change();
        if (!inserts) {
            return new RowWrite(
                    whole,
                    commitStart,
                    new RowChange(all.table(), ConnectorEvents.narrow(all.event(), describeEdits(some))),
                    at,
                    some,
                    upserts);
        }
        List<Edit> later = new ArrayList<>(allEdits());
        some.forEach(later::remove);
        Value.Struct inserted = Objects.requireNonNull(all.event().after());
        for (Edit edit : later) {
            String name = edit.field;
            inserted = inserted.with(
                    name,
                    edit.increment == null ? Value.MISSING : ColumnValues.minus(inserted.get(name), edit.increment));
        }
        return new RowWrite(
                whole, commitStart, new RowChange(all.table(), all.event().between(null, inserted)), at, some, upserts);
    }

    /** A column counts as written at its last write. Only the shares of a counter are told apart. */
    private List<Edit> allEdits() {
        RowChange all = whole.change();
        List<Edit> found = new ArrayList<>();
        for (Column column : all.writtenColumns()) {
            String field = all.field(column);
            List<FieldWrite> writes = writesTo(field);
            if (column.isCounter() && areOnlyIncrements(column, writes)) {
                writes.forEach(write -> found.add(new Edit(write.dot().hlc(), field, incrementOf(write))));
            } else {
                found.add(new Edit(lastTimeOf(field), field, all.increment(column)));
            }
        }
        // These are refused, which only a step that has them can be.
        Value.Struct before = Objects.requireNonNullElse(all.event().before(), Value.Struct.EMPTY);
        Value.Struct after = Objects.requireNonNull(all.event().after());
        Stream.concat(table().readOnlyColumns().stream().map(all::field), table().omitted().stream())
                .filter(name -> !ColumnValues.areSame(before.get(name), after.get(name)))
                .forEach(name -> found.add(new Edit(lastTimeOf(name), name, null)));
        return found;
    }

    private List<FieldWrite> writesTo(String column) {
        return whole.change().event().writes().stream()
                .filter(write -> write.path().depth() > 0 && write.path().key(0).equals(column))
                .toList();
    }

    private long lastTimeOf(String column) {
        return writesTo(column).stream()
                .mapToLong(write -> write.dot().hlc())
                .max()
                .orElse(ConnectorEvents.timeOf(whole.change().event()));
    }

    /** Whether shares explain the whole change of a counter. They do not after a RESTART, or if some are duplicates. */
    private boolean areOnlyIncrements(Column counter, List<FieldWrite> writes) {
        RowChange all = whole.change();
        if (writes.isEmpty()
                || writes.stream().anyMatch(write -> write.share() == null)
                || ColumnValues.difference(Value.of(0), all.newValue(counter)) == null) {
            return false;
        }
        if (all.event().before() == null) {
            long insertedAt = ConnectorEvents.timeOf(all.event());
            return Objects.requireNonNull(writes.getFirst().share()).epochHlc() <= insertedAt;
        }
        return Objects.equals(
                all.increment(counter),
                writes.stream().mapToLong(RowWrite::incrementOf).sum());
    }

    private static long incrementOf(FieldWrite write) {
        FieldWrite.CounterShare share = Objects.requireNonNull(write.share());
        return share.after() - share.before();
    }

    /** Returns an update that gives one column of this step's row another value. */
    RowWrite assigning(Column column, Value value) {
        Value.Struct before = Value.Struct.EMPTY.with(column.name(), ColumnValues.UNKNOWN);
        ConnectorEvent event = change.event().between(before, before.with(column.name(), value));
        return new RowWrite(new PendingChange(sequence(), new RowChange(table(), event)), commitStart, upserts);
    }

    @Override
    public String toString() {
        return "event " + sequence() + " of " + key() + " at " + time;
    }
}
