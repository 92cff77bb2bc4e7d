package io.ibid.postgres.retry;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.Patch;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.store.UnappliedInsert;
import io.ibid.postgres.table.Column;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the retry of a rejected write does to its document. A retry adds increments, and replaces a value only if it is
 * still the one that the write would have replaced. It applies all of a write or nothing. Immutable.
 *
 * @param wanted the document after a retry; null if it is deleted, or is not written
 */
record RetryDecision(RetryOutcome outcome, Value.@Nullable Struct wanted) {

    /** What is known of a rejected write besides its values. */
    enum Fact {
        /** Its row was absent at the rejection. */
        HAD_NO_ROW,

        /** An undo of its row's deletion has brought it back. */
        RESTORED,

        /** It is the mistake that an undo has taken back. */
        UNDONE,
        EVICTED,

        /** Its row was deleted, and a new one has its sequence key. */
        KEY_REUSED,

        /** It means the row of an insert that PostgreSQL lacks. */
        ORPHANED,

        /** The retry of a later update has inserted a document that may include it. */
        INCLUDED,

        /** PostgreSQL knows of a retry that this server has lost. */
        RETRIED_BEFORE,

        /** It was rejected in another generation. */
        RESYNCED,

        /** A resync has listed values without a write, and they may be those of a row that the backend has deleted. */
        MAY_BE_STALE
    }

    /**
     * Decides one retry.
     *
     * @param replaced see {@link RejectedWrite#replaced}
     * @param present null if the document is absent
     */
    static RetryDecision of(RowChange change, Value.Struct replaced, Value.@Nullable Struct present, Set<Fact> facts) {
        RetryOutcome settled = ofHistory(change, facts);
        if (settled != null) {
            return without(settled);
        }
        ConnectorEvent event = change.event();
        if (present == null) {
            return ofAbsent(change, facts);
        }
        if (event.after() == null) {
            boolean isUnchanged = !change.isLoss()
                    && change.table().columns().stream()
                            .allMatch(column -> column.isGenerated()
                                    || change.oldValue(column) instanceof Value.Missing
                                    || isSeen(change, replaced, column, present.get(column.name()), Value.MISSING));
            return without(isUnchanged ? RetryOutcome.RETRIED : RetryOutcome.CHANGED);
        }
        return UnappliedInsert.isInsert(event) && !hasOnlyValues(event)
                ? without(RetryOutcome.EXISTS)
                : ofUpdate(change, replaced, present);
    }

    /** Whether a resync has listed the values of a document or a row, and no write. */
    static boolean hasOnlyValues(ConnectorEvent event) {
        return event.commit() == ConnectorEvents.COPY_COMMIT
                && event.before() == null
                && event.writes().isEmpty();
    }

    static RetryDecision without(RetryOutcome outcome) {
        return new RetryDecision(outcome, null);
    }

    private static @Nullable RetryOutcome ofHistory(RowChange change, Set<Fact> facts) {
        boolean increments = change.table().columns().stream()
                .anyMatch(column -> Objects.requireNonNullElse(change.intendedIncrement(column), 0L) != 0);
        if (facts.contains(Fact.RESTORED)) {
            return RetryOutcome.ARRIVED;
        } else if (facts.contains(Fact.UNDONE)) {
            return RetryOutcome.UNDONE;
        } else if (facts.contains(Fact.RETRIED_BEFORE)) {
            return RetryOutcome.REPEATED;
        } else if (increments && facts.contains(Fact.RESYNCED)) {
            return RetryOutcome.RESYNCED;
        } else if (increments && facts.contains(Fact.INCLUDED)) {
            return RetryOutcome.INCLUDED;
        } else if (facts.contains(Fact.KEY_REUSED)) {
            return RetryOutcome.EXISTS;
        } else if (facts.contains(Fact.ORPHANED)) {
            return RetryOutcome.ORPHANED;
        }
        return facts.contains(Fact.EVICTED) ? RetryOutcome.EVICTED : null;
    }

    private static RetryDecision ofAbsent(RowChange change, Set<Fact> facts) {
        ConnectorEvent event = change.event();
        if (event.after() == null) {
            return without(RetryOutcome.ARRIVED);
        }
        if (event.isHusk() || change.isLoss()) {
            return without(RetryOutcome.GONE);
        }
        boolean isDeletionNewer =
                event.before() == null ? facts.contains(Fact.MAY_BE_STALE) : !facts.contains(Fact.HAD_NO_ROW);
        return isDeletionNewer ? without(RetryOutcome.DELETED) : new RetryDecision(RetryOutcome.RETRIED, event.after());
    }

    /** Unlike {@link RowChange#patch}, this includes what the push will refuse, which is then listed again. */
    private static RetryDecision ofUpdate(RowChange change, Value.Struct replaced, Value.Struct present) {
        List<Column> written = change.table().columns().stream()
                .filter(column -> change.event().before() == null
                        ? !(change.newValue(column) instanceof Value.Missing)
                        : !ColumnValues.areSame(change.oldValue(column), change.newValue(column)))
                .toList();
        Value.Struct wanted = present;
        for (Column column : written) {
            Long increment = change.intendedIncrement(column);
            if (increment == null && column.isCounter() && change.event().before() == null) {
                return without(RetryOutcome.UNKNOWN_AMOUNT);
            }
            Patch patch = increment == null
                    ? Patch.between(change.oldValue(column), ColumnValues.orNull(change.newValue(column)))
                    : new Patch.Add(increment);
            Value now = present.get(column.name());
            Value next = patch.applyTo(now);
            if (ColumnValues.areSame(now, next)) {
                continue;
            }
            // The event of a loss has the winning values as its old ones.
            if (change.isLoss()
                    || hasOnlyValues(change.event())
                    || (increment == null && !isSeen(change, replaced, column, now, next))) {
                return without(RetryOutcome.CHANGED);
            }
            wanted = wanted.with(column.name(), next);
        }
        if (wanted.equals(present)) {
            return without(written.isEmpty() ? RetryOutcome.NO_COLUMN : RetryOutcome.ARRIVED);
        }
        return new RetryDecision(RetryOutcome.RETRIED, wanted);
    }

    private static boolean isSeen(RowChange change, Value.Struct replaced, Column column, Value now, Value next) {
        Value other = replaced.get(change.field(column));
        return replacesOnly(change.oldValue(column), now, next)
                || (!(other instanceof Value.Missing) && replacesOnly(other, now, next));
    }

    /** Of an object, only the members count that the retry changes. */
    private static boolean replacesOnly(Value seen, Value now, Value next) {
        if (ColumnValues.isMap(now) && now instanceof Value.Struct members && next instanceof Value.Struct wanted) {
            Value.Struct old = seen instanceof Value.Struct fields ? fields : Value.Struct.EMPTY;
            return ColumnValues.names(ColumnValues.withAll(members, wanted)).stream()
                    .allMatch(name -> ColumnValues.areSame(members.get(name), wanted.get(name))
                            || replacesOnly(old.get(name), members.get(name), wanted.get(name)));
        }
        return ColumnValues.areSame(seen, now);
    }
}
