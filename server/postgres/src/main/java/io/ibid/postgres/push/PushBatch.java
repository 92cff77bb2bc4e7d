package io.ibid.postgres.push;

import io.ibid.core.crdt.Actor;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies events in an open SQL transaction in the order of their writing, and finds what PostgreSQL refuses of them.
 * Used once.
 */
final class PushBatch {
    /**
     * What a batch must know of the other writes.
     *
     * @param tables by collection
     * @param waiting the writes that wait, and are not in the batch
     * @param moving the documents whose move to another parent is in another part of the commit, and not applied
     * @param blockedDevices those with a log entry that an earlier part of the commit could not apply yet
     */
    record Context(
            Map<String, Table> tables,
            MergeLosses losses,
            Iterable<RowChange> waiting,
            Collection<DocumentKey> moving,
            Set<Actor> blockedDevices) {}

    private final Connection sql;
    private final Context context;
    private final Attempts attempts;
    private final Constraints constraints;
    private final List<RowWrite> steps = new ArrayList<>();
    private final Map<PendingChange, Refusal> refusals =
            new TreeMap<>(Comparator.comparingLong(PendingChange::sequence));

    /** Converts the events, without using the connection. */
    PushBatch(Connection sql, List<PendingChange> changes, Context context) {
        this.sql = sql;
        this.context = context;
        this.constraints = new Constraints(sql);
        this.attempts = new Attempts(sql, constraints);
        Map<List<Column>, String> upserts = new HashMap<>();
        PendingChange commitStart = null;
        for (PendingChange given : changes) {
            PendingChange change =
                    given.change().isLoss() ? context.losses().corrected(given).with(given.dangling()) : given;
            commitStart = commitStart == null || commitStart.commit() != change.commit() ? change : commitStart;
            if ((change.change().concernsRow() || change.dangling() != null) && admits(change)) {
                RowWrite step = new RowWrite(change, commitStart.sequence(), upserts);
                if (step.statement() != null || step.unfit() != null) {
                    steps.add(step);
                }
            }
        }
        steps.sort(RowWrite.IN_ORDER);
    }

    private boolean admits(PendingChange pending) {
        RowChange change = pending.change();
        Refusal refusal = null;
        if (change.isLoss()) {
            refusal = context.losses().isListed(change.event()) ? Refusal.LOST : null;
        } else if (change.event().isHusk()) {
            refusal = Refusal.NO_ROW;
        } else if (change.table().isReadOnly()) {
            refusal = Refusal.READ_ONLY;
        } else if (change.table().isLog() && change.event().before() != null) {
            refusal = Refusal.LOG;
        }
        if (refusal != null) {
            refusals.put(pending, refusal);
        }
        return refusal == null && !change.isLoss();
    }

    /**
     * Returns the events that are refused, wholly or in {@linkplain Refusal#part part}. Only a failure of the connection or
     * of the whole database is thrown, and the transaction must then be rolled back.
     */
    Map<PendingChange, Refusal> apply(@Nullable LockQueue queue) throws SQLException, InterruptedException {
        if (steps.isEmpty()) {
            return refusals;
        }
        Savepoint start = steps.stream().anyMatch(RowWrite::isDivisible) ? sql.setSavepoint() : null;
        KeptRows keptRows = new KeptRows(sql, constraints, context, steps);
        BatchApplier applier = new BatchApplier(sql, attempts, constraints, keptRows, context.blockedDevices());
        List<RowWrite> rest = new ArrayList<>(steps);
        rest.remove(queue == null ? null : queue.admitOne(steps, applier));
        WriteOutcomes outcomes = applier.apply(rest);
        Map<PendingChange, Refusal> refused = outcomes.refusals(keptRows);
        if (start != null) {
            refused = applyEarlierStates(start, outcomes, refused);
            sql.releaseSavepoint(start);
        }
        refusals.putAll(refused);
        return refusals;
    }

    /**
     * A trigger may have refused a write because of a value that was written after it, such as the payment of its order.
     * This starts over with such events divided by their times, and keeps the result only if fewer events are refused.
     */
    private Map<PendingChange, Refusal> applyEarlierStates(
            Savepoint start, WriteOutcomes outcomes, Map<PendingChange, Refusal> refused) throws SQLException {
        Set<Long> divided = overtakers(outcomes);
        if (divided.isEmpty()) {
            return refused;
        }
        Set<Long> before = sequences(refused);
        Map<PendingChange, Refusal> after = startOver(start, divided);
        // An event that has passed whole must not fail for being divided.
        if (divided.removeIf(
                sequence -> !before.contains(sequence) && sequences(after).contains(sequence))) {
            Map<PendingChange, Refusal> third = startOver(start, divided);
            return third.size() < before.size() || divided.isEmpty() ? third : startOver(start, Set.of());
        }
        return after.size() < before.size() ? after : startOver(start, Set.of());
    }

    private static Set<Long> sequences(Map<PendingChange, Refusal> refused) {
        return refused.keySet().stream().map(PendingChange::sequence).collect(Collectors.toSet());
    }

    /** Returns the events with writes on both sides of a step that a trigger has refused, and that may refer to them. */
    private Set<Long> overtakers(WriteOutcomes outcomes) {
        Map<Value, List<RowWrite>> referring = new HashMap<>();
        outcomes.failures().forEach((step, failure) -> {
            for (Value value : failure.isOfTrigger() ? Dependencies.references(step) : Set.<Value>of()) {
                referring.computeIfAbsent(value, any -> new ArrayList<>()).add(step);
            }
        });
        Set<Long> found = new HashSet<>();
        for (RowWrite step : referring.isEmpty() ? List.<RowWrite>of() : steps) {
            if (step.isDivisible()
                    && ColumnValues.partsOf(step.key().id().value()).stream()
                            .flatMap(part -> referring.getOrDefault(part, List.of()).stream())
                            .anyMatch(refused -> step.spans(refused.time())
                                    && (!refused.isInsert() || !refused.key().equals(step.key())))) {
                found.add(step.sequence());
            }
        }
        return found;
    }

    private Map<PendingChange, Refusal> startOver(Savepoint start, Set<Long> divided) throws SQLException {
        sql.rollback(start);
        List<RowWrite> plan = new ArrayList<>();
        for (RowWrite step : steps) {
            plan.addAll(
                    divided.contains(step.sequence())
                            ? step.divide(constraints.requiredColumns(step.table()))
                            : List.of(step));
        }
        plan.sort(RowWrite.IN_ORDER);
        KeptRows keptRows = new KeptRows(sql, constraints, context, plan);
        return new BatchApplier(sql, attempts, constraints, keptRows, context.blockedDevices())
                .apply(plan)
                .refusals(keptRows);
    }
}
