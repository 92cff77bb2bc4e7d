package io.ibid.postgres.push;

import io.ibid.core.crdt.Actor;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.table.Column;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies as many steps as PostgreSQL accepts. All are attempted at once, and a group that fails is halved. The refused
 * steps are then retried: in another order, together, through spare values, and divided by the times of their
 * writes. Used once.
 */
final class BatchApplier {
    /** Each round gives up the cycles that have failed in the one before it. */
    private static final int SPARE_ROUNDS_MAX = 4;

    private final Connection sql;
    private final Attempts attempts;
    private final Constraints constraints;
    private final KeptRows keptRows;

    /** The devices with a log entry that may pass later. Their next entries wait behind it. */
    private final Set<Actor> blockedDevices;

    private WriteOutcomes outcomes = new WriteOutcomes();

    /** Whether a row has changed since the refused steps were last attempted again. */
    private boolean isRetryDue;

    BatchApplier(
            Connection sql, Attempts attempts, Constraints constraints, KeptRows keptRows, Set<Actor> blockedDevices) {
        this.sql = sql;
        this.attempts = attempts;
        this.constraints = constraints;
        this.keptRows = keptRows;
        this.blockedDevices = new HashSet<>(blockedDevices);
    }

    /** Attempts a step before all others, with a long wait for its locks. Returns whether that has decided it. */
    boolean attemptFirst(RowWrite step, long lockTimeoutMs) throws SQLException {
        if (attempts.attemptFirst(step, () -> keptRows.guard(List.of(step), any -> true), lockTimeoutMs) != null) {
            return false;
        }
        onPassed(List.of(step));
        return true;
    }

    /** @param steps in the order of their writing */
    WriteOutcomes apply(List<RowWrite> steps) throws SQLException {
        List<List<RowWrite>> runs =
                runs(steps, (step, next) -> step.table().isLog() == next.table().isLog());
        if (runs.size() > 1 && blockedDevices.isEmpty() && attempt(steps) == null) {
            settle(steps);
            return outcomes;
        }
        // A log's entry is attempted only once, so all retries of the writes before it come first.
        Set<Actor> blockedBefore = Set.copyOf(blockedDevices);
        for (List<RowWrite> run : runs) {
            bisectByCommit(run);
            settle(run);
        }
        for (int before = -1; runs.size() > 1 && outcomes.appliedSteps() > before; ) {
            requestRetry();
            settle(List.copyOf(outcomes.failures().keySet()));
            before = outcomes.appliedSteps();
            blockedDevices.retainAll(blockedBefore);
            bisect(steps.stream().filter(this::isWaitingEntry).toList());
        }
        return outcomes;
    }

    private boolean isWaitingEntry(RowWrite step) {
        AttemptFailure failure = outcomes.failures().get(step);
        return step.table().isLog() && failure != null && failure.refusal().mayPassLater();
    }

    private static List<List<RowWrite>> runs(List<RowWrite> steps, BiPredicate<RowWrite, RowWrite> belongTogether) {
        List<List<RowWrite>> runs = new ArrayList<>();
        for (int start = 0, end = 1; end <= steps.size(); end++) {
            if (end == steps.size() || !belongTogether.test(steps.get(end - 1), steps.get(end))) {
                runs.add(steps.subList(start, end));
                start = end;
            }
        }
        return runs;
    }

    /** Lets the refused steps of a commit pass together before the next commit, which may build on them. */
    private void bisectByCommit(List<RowWrite> steps) throws SQLException {
        List<List<RowWrite>> commits = runs(
                steps, (step, next) -> step.whole().commit() == next.whole().commit());
        if (commits.size() <= 1 || steps.getFirst().table().isLog()) {
            bisect(steps);
            return;
        }
        List<RowWrite> admitted = outcomes.admit(steps);
        AttemptFailure failure = admitted.isEmpty() ? null : attempt(admitted);
        if (failure == null) {
            return;
        }
        int middle = commits.size() / 2;
        for (List<List<RowWrite>> half : failure.kind() == AttemptFailure.Kind.TIMED_OUT
                ? commits.stream().map(List::of).toList()
                : List.of(commits.subList(0, middle), commits.subList(middle, commits.size()))) {
            List<RowWrite> group = half.stream().flatMap(List::stream).toList();
            bisectByCommit(group);
            if (half.size() == 1 && retryable(group).size() > 1) {
                combine(group);
                requestRetry(); // the steps of other commits were not among them
            }
        }
    }

    /** Applies the steps in their order, except those that fail alone. A transaction is divided only if it fails. */
    private void bisect(List<RowWrite> offered) throws SQLException {
        List<RowWrite> steps = outcomes.admit(withoutBlocked(offered));
        AttemptFailure failure = steps.isEmpty() ? null : attempt(steps);
        if (failure == null) {
            return;
        }
        if (steps.size() == 1) {
            RowWrite step = steps.getFirst();
            outcomes.onFailed(step, failure);
            if (isWaitingEntry(step)) {
                blockedDevices.add(ConnectorEvents.deviceOf(step.change().event()));
            } else if (!failure.mayDependOnOtherRows()) {
                // No other step can help, and a later one must not take what the valid parts need.
                bisect(divide(step));
            }
            return;
        }
        // Each halving would wait for the same statement again.
        boolean isSlow = failure.kind() == AttemptFailure.Kind.TIMED_OUT;
        List<List<RowWrite>> groups = isSlow ? List.of() : runs(steps, RowWrite::sharesTransactionWith);
        if (groups.size() <= 1) {
            groups = runs(steps, (step, next) -> false);
        }
        if (!isSlow) {
            int middle = groups.subList(0, groups.size() / 2).stream()
                    .mapToInt(List::size)
                    .sum();
            groups = List.of(steps.subList(0, middle), steps.subList(middle, steps.size()));
        }
        for (List<RowWrite> group : groups) {
            bisect(group);
        }
    }

    private List<RowWrite> withoutBlocked(List<RowWrite> steps) {
        if (blockedDevices.isEmpty()) {
            return steps;
        }
        List<RowWrite> free = new ArrayList<>();
        for (RowWrite step : steps) {
            if (step.table().isLog()
                    && blockedDevices.contains(
                            ConnectorEvents.deviceOf(step.change().event()))) {
                outcomes.onFailed(step, new AttemptFailure(WaitingWrite.BEHIND));
            } else {
                free.add(step);
            }
        }
        return free;
    }

    private @Nullable AttemptFailure attempt(List<RowWrite> steps) throws SQLException {
        AttemptFailure failure = attempts.attempt(steps, () -> keptRows.guard(steps, outcomes::isDue));
        if (failure == null) {
            onPassed(steps);
        }
        return failure;
    }

    private void onPassed(List<RowWrite> steps) {
        for (RowWrite step : steps) {
            if (attempts.hasFoundNoRow(step)) {
                outcomes.onFailed(step, new AttemptFailure(Refusal.NO_ROW));
            } else {
                outcomes.onApplied(step);
                requestRetry();
            }
        }
    }

    /** Runs the retry strategies for the refused ones of these steps. Dividing an event is the last. */
    private void settle(List<RowWrite> steps) throws SQLException {
        if (outcomes.failures().isEmpty()) {
            return;
        }
        Set<Long> events = steps.stream().map(RowWrite::sequence).collect(Collectors.toSet());
        List<RowWrite> left = refused(outcomes.failures().keySet());
        left.removeIf(step -> !events.contains(step.sequence()));
        combine(left);
        List<RowWrite> parts = new ArrayList<>();
        for (RowWrite step : refused(left)) {
            parts.addAll(divide(step));
        }
        parts.sort(RowWrite.IN_ORDER);
        bisect(parts);
        left.addAll(parts);
        combine(left);
        for (List<RowWrite> ofEvent : WriteOutcomes.byEvent(refused(left))) {
            join(ofEvent);
        }
        combine(left);
    }

    /** Returns the parts that replace a refused event, or none if it stays whole. */
    private List<RowWrite> divide(RowWrite step) throws SQLException {
        boolean divides = step.isDivisible() && !outcomes.failureOf(step).isSlow() && !outcomes.isSuperseded(step);
        List<RowWrite> parts = divides ? step.divide(constraints.requiredColumns(step.table())) : List.of();
        if (parts.size() < 2) {
            return List.of();
        }
        outcomes.withdraw(List.of(step));
        return parts;
    }

    private List<RowWrite> refused(Collection<RowWrite> steps) {
        List<RowWrite> refused = new ArrayList<>(steps);
        refused.removeIf(
                step -> !outcomes.failures().containsKey(step) || step.table().isLog());
        refused.sort(RowWrite.IN_ORDER);
        return refused;
    }

    /** Returns the refused steps that the application of others may help. */
    private List<RowWrite> retryable(List<RowWrite> steps) {
        List<RowWrite> retryable = refused(steps);
        retryable.removeIf(step -> {
            AttemptFailure failure = outcomes.failureOf(step);
            boolean mayPass = failure.refusal().equals(Refusal.NO_ROW)
                    || (step.isWhole() ? failure.mayDependOnOtherRows() : failure.mayDependOnOtherColumns());
            return !mayPass || outcomes.isSuperseded(step);
        });
        return retryable;
    }

    private void combine(List<RowWrite> steps) throws SQLException {
        for (int before = -1;
                before < outcomes.appliedSteps() && !retryable(steps).isEmpty(); ) {
            retry(steps);
            before = outcomes.appliedSteps();
            attemptTogether(steps);
            if (before == outcomes.appliedSteps()) {
                useSpareValues(steps);
            }
        }
    }

    private void requestRetry() {
        isRetryDue = true;
    }

    /** Attempts the refused steps again while others pass. Every second round is backwards, for a trigger's chain. */
    private void retry(List<RowWrite> steps) throws SQLException {
        for (boolean isBackwards = false; isRetryDue; isBackwards = !isBackwards) {
            isRetryDue = false;
            List<RowWrite> retryable = retryable(steps);
            bisect(dependenciesOf(isBackwards ? retryable.reversed() : retryable)
                    .sorted());
        }
    }

    private Dependencies dependenciesOf(List<RowWrite> steps) throws SQLException {
        return new Dependencies(steps, outcomes.failures(), constraints);
    }

    /** Looks for groups that satisfy a deferred constraint only together. */
    private void attemptTogether(List<RowWrite> steps) throws SQLException {
        List<RowWrite> members = retryable(steps);
        members.removeIf(step -> outcomes.failureOf(step).kind() != AttemptFailure.Kind.DEFERRED
                && !outcomes.failureOf(step).is("23503"));
        if (members.stream().anyMatch(step -> outcomes.failureOf(step).kind() == AttemptFailure.Kind.DEFERRED)) {
            new GroupSearch(outcomes, this::attempt).run(dependenciesOf(members).sorted());
        }
    }

    /** Breaks the cycles of unique values. No spare value stays: unless each is replaced, all is rolled back. */
    private void useSpareValues(List<RowWrite> steps) throws SQLException {
        SpareValues spares = new SpareValues(sql, attempts, constraints);
        Map<RowWrite, Set<List<Column>>> obstacles =
                new LinkedHashMap<>(dependenciesOf(retryable(steps)).obstacles());
        for (int round = 0; round < SPARE_ROUNDS_MAX && !obstacles.isEmpty(); round++) {
            WriteOutcomes before = outcomes.copy();
            Savepoint savepoint = sql.setSavepoint();
            for (Map.Entry<RowWrite, Set<List<Column>>> obstacle : obstacles.entrySet()) {
                for (List<Column> key : obstacle.getValue()) {
                    spares.free(obstacle.getKey(), key);
                }
            }
            requestRetry();
            retry(steps);
            boolean hasFailed = obstacles.keySet().removeIf(outcomes.failures()::containsKey);
            if (hasFailed) {
                sql.rollback(savepoint);
                outcomes = before;
                isRetryDue = false;
            }
            sql.releaseSavepoint(savepoint);
            if (!hasFailed) {
                return;
            }
        }
    }

    /** Looks for refused parts of one event that pass as one statement, such as both ends of a range. */
    private void join(List<RowWrite> refused) throws SQLException {
        List<RowWrite> parts = new ArrayList<>(refused);
        parts.removeIf(part -> part.isWhole()
                || outcomes.isSuperseded(part)
                || !(outcomes.failureOf(part).mayDependOnOtherColumns() || part.followsOwnInsert()));
        boolean needsInsert = refused.getFirst().isInsert();
        for (List<RowWrite> subset : GroupSearch.subsets(parts)) {
            if ((!needsInsert || subset.getFirst().isInsert())
                    && subset.stream()
                            .allMatch(part -> outcomes.failures().containsKey(part)
                                    && !outcomes.failureOf(part).isSlow())) {
                RowWrite joined = RowWrite.join(subset);
                if (attempt(List.of(joined)) == null) {
                    outcomes.withdraw(subset);
                    // The other parts of an insert have not been attempted yet.
                    bisect(needsInsert ? refused(refused) : List.of());
                    needsInsert = false;
                }
            }
        }
    }
}
