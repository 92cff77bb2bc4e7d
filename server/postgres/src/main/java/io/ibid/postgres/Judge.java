package io.ibid.postgres;

import io.ibid.core.crdt.Actor;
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
 * steps then get further chances: in another order, together, through spare values, and divided by the times of their
 * writes. Used once.
 */
final class Judge {
    /** Each round gives up the cycles that have failed in the one before it. */
    private static final int SPARE_ROUNDS_MAX = 4;

    private final Connection sql;
    private final Attempts attempts;
    private final Constraints constraints;
    private final KeptRows keptRows;

    /** The devices with a log entry that may pass later. Their next entries wait behind it. */
    private final Set<Actor> blockedDevices;

    private Verdicts verdicts = new Verdicts();

    /** The number of applied steps when the refused ones were last attempted again. */
    private int retriedAt;

    Judge(Connection sql, Attempts attempts, Constraints constraints, KeptRows keptRows, Set<Actor> blockedDevices) {
        this.sql = sql;
        this.attempts = attempts;
        this.constraints = constraints;
        this.keptRows = keptRows;
        this.blockedDevices = new HashSet<>(blockedDevices);
    }

    /** Attempts a step before all others, with a long wait for its locks. Returns whether that has decided it. */
    boolean attemptFirst(Step step, long lockTimeoutMs) throws SQLException {
        if (attempts.attemptFirst(step, () -> keptRows.guard(List.of(step), any -> true), lockTimeoutMs) != null) {
            return false;
        }
        onPassed(List.of(step));
        return true;
    }

    /** @param steps in the order of their writing */
    Verdicts judge(List<Step> steps) throws SQLException {
        List<List<Step>> runs =
                runs(steps, (step, next) -> step.table().isLog() == next.table().isLog());
        if (runs.size() > 1 && blockedDevices.isEmpty() && attempt(steps) == null) {
            settle(steps);
            return verdicts;
        }
        // A log's entry is judged only once, so the writes before it get all their chances first.
        Set<Actor> blockedBefore = Set.copyOf(blockedDevices);
        for (List<Step> run : runs) {
            siftByCommit(run);
            settle(run);
        }
        for (int before = -1; runs.size() > 1 && verdicts.appliedSteps() > before; ) {
            retriedAt = 0;
            settle(List.copyOf(verdicts.failures().keySet()));
            before = verdicts.appliedSteps();
            blockedDevices.retainAll(blockedBefore);
            sift(steps.stream().filter(this::isWaitingEntry).toList());
        }
        return verdicts;
    }

    private boolean isWaitingEntry(Step step) {
        Failure failure = verdicts.failures().get(step);
        return step.table().isLog() && failure != null && failure.refusal().mayPassLater();
    }

    private static List<List<Step>> runs(List<Step> steps, BiPredicate<Step, Step> belongTogether) {
        List<List<Step>> runs = new ArrayList<>();
        for (int start = 0, end = 1; end <= steps.size(); end++) {
            if (end == steps.size() || !belongTogether.test(steps.get(end - 1), steps.get(end))) {
                runs.add(steps.subList(start, end));
                start = end;
            }
        }
        return runs;
    }

    /** Lets the refused steps of a commit pass together before the next commit, which may build on them. */
    private void siftByCommit(List<Step> steps) throws SQLException {
        List<List<Step>> commits = runs(
                steps, (step, next) -> step.whole().commit() == next.whole().commit());
        if (commits.size() <= 1 || steps.getFirst().table().isLog()) {
            sift(steps);
            return;
        }
        List<Step> admitted = verdicts.admit(steps);
        Failure failure = admitted.isEmpty() ? null : attempt(admitted);
        if (failure == null) {
            return;
        }
        int middle = commits.size() / 2;
        for (List<List<Step>> half : failure.kind() == Failure.Kind.TIMED_OUT
                ? commits.stream().map(List::of).toList()
                : List.of(commits.subList(0, middle), commits.subList(middle, commits.size()))) {
            List<Step> group = half.stream().flatMap(List::stream).toList();
            siftByCommit(group);
            if (half.size() == 1 && hopeful(group).size() > 1) {
                combine(group);
                retriedAt = -1; // the steps of other commits were not among them
            }
        }
    }

    /** Applies the steps in their order, except those that fail alone. A transaction is divided only if it fails. */
    private void sift(List<Step> offered) throws SQLException {
        List<Step> steps = verdicts.admit(withoutBlocked(offered));
        Failure failure = steps.isEmpty() ? null : attempt(steps);
        if (failure == null) {
            return;
        }
        if (steps.size() == 1) {
            Step step = steps.getFirst();
            verdicts.onFailed(step, failure);
            if (isWaitingEntry(step)) {
                blockedDevices.add(Step.deviceOf(step.change().event()));
            } else if (!failure.mayDependOnOtherRows()) {
                // No other step can help, and a later one must not take what the valid parts need.
                sift(divide(step));
            }
            return;
        }
        // Each halving would wait for the same statement again.
        boolean isSlow = failure.kind() == Failure.Kind.TIMED_OUT;
        List<List<Step>> groups = isSlow ? List.of() : runs(steps, Step::sharesTransactionWith);
        if (groups.size() <= 1) {
            groups = runs(steps, (step, next) -> false);
        }
        if (!isSlow) {
            int middle = groups.subList(0, groups.size() / 2).stream()
                    .mapToInt(List::size)
                    .sum();
            groups = List.of(steps.subList(0, middle), steps.subList(middle, steps.size()));
        }
        for (List<Step> group : groups) {
            sift(group);
        }
    }

    private List<Step> withoutBlocked(List<Step> steps) {
        if (blockedDevices.isEmpty()) {
            return steps;
        }
        List<Step> free = new ArrayList<>();
        for (Step step : steps) {
            if (step.table().isLog()
                    && blockedDevices.contains(Step.deviceOf(step.change().event()))) {
                verdicts.onFailed(step, new Failure(WaitingWrite.BEHIND));
            } else {
                free.add(step);
            }
        }
        return free;
    }

    private @Nullable Failure attempt(List<Step> steps) throws SQLException {
        Failure failure = attempts.attempt(steps, () -> keptRows.guard(steps, verdicts::isDue));
        if (failure == null) {
            onPassed(steps);
        }
        return failure;
    }

    private void onPassed(List<Step> steps) {
        for (Step step : steps) {
            if (attempts.hasFoundNoRow(step)) {
                verdicts.onFailed(step, new Failure(Refusal.NO_ROW));
            } else {
                verdicts.onApplied(step);
            }
        }
    }

    /** Gives the refused ones of these steps their further chances. Dividing an event is the last. */
    private void settle(List<Step> steps) throws SQLException {
        if (verdicts.failures().isEmpty()) {
            return;
        }
        Set<Long> events = steps.stream().map(Step::sequence).collect(Collectors.toSet());
        List<Step> left = refused(verdicts.failures().keySet());
        left.removeIf(step -> !events.contains(step.sequence()));
        combine(left);
        List<Step> parts = new ArrayList<>();
        for (Step step : refused(left)) {
            parts.addAll(divide(step));
        }
        parts.sort(Step.IN_ORDER);
        sift(parts);
        left.addAll(parts);
        combine(left);
        for (List<Step> ofEvent : Verdicts.byEvent(refused(left))) {
            join(ofEvent);
        }
        combine(left);
    }

    /** Returns the parts that replace a refused event, or none if it stays whole. */
    private List<Step> divide(Step step) throws SQLException {
        boolean divides = step.isDivisible() && !verdicts.failureOf(step).isSlow() && !verdicts.isSuperseded(step);
        List<Step> parts = divides ? step.divide(constraints.requiredColumns(step.table())) : List.of();
        if (parts.size() < 2) {
            return List.of();
        }
        verdicts.withdraw(List.of(step));
        return parts;
    }

    private List<Step> refused(Collection<Step> steps) {
        List<Step> refused = new ArrayList<>(steps);
        refused.removeIf(
                step -> !verdicts.failures().containsKey(step) || step.table().isLog());
        refused.sort(Step.IN_ORDER);
        return refused;
    }

    /** Returns the refused steps that the application of others may help. */
    private List<Step> hopeful(List<Step> steps) {
        List<Step> hopeful = refused(steps);
        hopeful.removeIf(step -> {
            Failure failure = verdicts.failureOf(step);
            boolean mayPass = failure.refusal().equals(Refusal.NO_ROW)
                    || (step.isWhole() ? failure.mayDependOnOtherRows() : failure.mayDependOnOtherColumns());
            return !mayPass || verdicts.isSuperseded(step);
        });
        return hopeful;
    }

    private void combine(List<Step> steps) throws SQLException {
        for (int before = -1;
                before < verdicts.appliedSteps() && !hopeful(steps).isEmpty(); ) {
            retry(steps);
            before = verdicts.appliedSteps();
            attemptTogether(steps);
            if (before == verdicts.appliedSteps()) {
                useSpareValues(steps);
            }
        }
    }

    /** Attempts the refused steps again while others pass. Every second round is backwards, for a trigger's chain. */
    private void retry(List<Step> steps) throws SQLException {
        for (boolean isBackwards = false; retriedAt != verdicts.appliedSteps(); isBackwards = !isBackwards) {
            retriedAt = verdicts.appliedSteps();
            List<Step> hopeful = hopeful(steps);
            sift(dependenciesOf(isBackwards ? hopeful.reversed() : hopeful).sorted());
        }
    }

    private Dependencies dependenciesOf(List<Step> steps) throws SQLException {
        return new Dependencies(steps, verdicts.failures(), constraints);
    }

    /** Looks for groups that satisfy a deferred constraint only together. */
    private void attemptTogether(List<Step> steps) throws SQLException {
        List<Step> members = hopeful(steps);
        members.removeIf(step -> verdicts.failureOf(step).kind() != Failure.Kind.DEFERRED
                && !verdicts.failureOf(step).is("23503"));
        if (members.stream().anyMatch(step -> verdicts.failureOf(step).kind() == Failure.Kind.DEFERRED)) {
            new GroupSearch(verdicts, this::attempt).run(dependenciesOf(members).sorted());
        }
    }

    /** Breaks the cycles of unique values. No spare value stays: unless each is replaced, all is rolled back. */
    private void useSpareValues(List<Step> steps) throws SQLException {
        SpareValues spares = new SpareValues(sql, attempts, constraints);
        Map<Step, Set<List<Column>>> obstacles =
                new LinkedHashMap<>(dependenciesOf(hopeful(steps)).obstacles());
        for (int round = 0; round < SPARE_ROUNDS_MAX && !obstacles.isEmpty(); round++) {
            Verdicts before = verdicts.copy();
            Savepoint savepoint = sql.setSavepoint();
            for (Map.Entry<Step, Set<List<Column>>> obstacle : obstacles.entrySet()) {
                for (List<Column> key : obstacle.getValue()) {
                    spares.free(obstacle.getKey(), key);
                }
            }
            retriedAt = -1;
            retry(steps);
            boolean hasFailed = obstacles.keySet().removeIf(verdicts.failures()::containsKey);
            if (hasFailed) {
                sql.rollback(savepoint);
                verdicts = before;
                retriedAt = verdicts.appliedSteps();
            }
            sql.releaseSavepoint(savepoint);
            if (!hasFailed) {
                return;
            }
        }
    }

    /** Looks for refused parts of one event that pass as one statement, such as both ends of a range. */
    private void join(List<Step> refused) throws SQLException {
        List<Step> parts = new ArrayList<>(refused);
        parts.removeIf(part -> part.isWhole()
                || verdicts.isSuperseded(part)
                || !(verdicts.failureOf(part).mayDependOnOtherColumns() || part.followsOwnInsert()));
        boolean needsInsert = refused.getFirst().isInsert();
        for (List<Step> subset : GroupSearch.subsets(parts)) {
            if ((!needsInsert || subset.getFirst().isInsert())
                    && subset.stream()
                            .allMatch(part -> verdicts.failures().containsKey(part)
                                    && !verdicts.failureOf(part).isSlow())) {
                Step joined = Step.join(subset);
                if (attempt(List.of(joined)) == null) {
                    verdicts.withdraw(subset);
                    // The other parts of an insert have not been attempted yet.
                    sift(needsInsert ? refused(refused) : List.of());
                    needsInsert = false;
                }
            }
        }
    }
}
