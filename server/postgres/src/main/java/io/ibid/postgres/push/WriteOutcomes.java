package io.ibid.postgres.push;

import io.ibid.core.crdt.Actor;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Which steps of a batch PostgreSQL has applied so far, and why it has refused the others. */
final class WriteOutcomes {
    /** The last failure of each step that is not applied. */
    private final Map<RowWrite, AttemptFailure> failures = new LinkedHashMap<>();

    /** The applied steps of each document, in the order of their application. */
    private final Map<DocumentKey, List<RowWrite>> applied = new HashMap<>();

    /** The failure of each document whose row is locked. Its later steps must not overtake the one that has met it. */
    private final Map<DocumentKey, AttemptFailure> locked = new HashMap<>();

    private int appliedSteps;

    WriteOutcomes copy() {
        WriteOutcomes copy = new WriteOutcomes();
        copy.failures.putAll(failures);
        applied.forEach((key, steps) -> copy.applied.put(key, new ArrayList<>(steps)));
        copy.locked.putAll(locked);
        copy.appliedSteps = appliedSteps;
        return copy;
    }

    Map<RowWrite, AttemptFailure> failures() {
        return failures;
    }

    AttemptFailure failureOf(RowWrite step) {
        return Objects.requireNonNull(failures.get(step));
    }

    int appliedSteps() {
        return appliedSteps;
    }

    void onApplied(RowWrite step) {
        if (!appliedOf(step.key()).isEmpty() && appliedOf(step.key()).getLast().equals(step)) {
            throw new AssertionError("the " + step + " is applied twice");
        }
        failures.remove(step);
        applied.computeIfAbsent(step.key(), any -> new ArrayList<>()).add(step);
        appliedSteps++;
    }

    void onFailed(RowWrite step, AttemptFailure failure) {
        failures.put(step, failure);
        if (failure.kind() == AttemptFailure.Kind.LOCKED) {
            locked.put(step.key(), failure);
        }
    }

    /** Forgets the failures of steps that others replace. */
    void withdraw(Collection<RowWrite> steps) {
        steps.forEach(failures::remove);
    }

    private List<RowWrite> appliedOf(DocumentKey key) {
        return applied.getOrDefault(key, List.of());
    }

    /** Whether PostgreSQL lacks some of what a step writes, and no later event has replaced it. */
    boolean isDue(RowWrite step) {
        List<RowWrite> done = appliedOfEvent(step);
        boolean isApplied = done.contains(step)
                || (!done.isEmpty()
                        && done.stream()
                                .flatMap(part -> part.change().writtenColumns().stream())
                                .toList()
                                .containsAll(step.change().writtenColumns()));
        return !isApplied && !isSuperseded(step);
    }

    /** Returns the applied steps of a step's event. */
    List<RowWrite> appliedOfEvent(RowWrite step) {
        return appliedOf(step.key()).stream()
                .filter(other -> other.sequence() == step.sequence())
                .toList();
    }

    /** Whether applying a step now would overwrite what a later event of its document has written. */
    boolean isSuperseded(RowWrite step) {
        return appliedOf(step.key()).reversed().stream()
                .anyMatch(later -> later.sequence() > step.sequence() && later.conflictsWith(step));
    }

    /** Returns those steps that may be attempted in this order, and gives each other one a failure. */
    List<RowWrite> admit(List<RowWrite> steps) {
        if (failures.isEmpty() && steps.stream().allMatch(RowWrite::isWhole)) {
            return steps;
        }
        List<RowWrite> admitted = new ArrayList<>();
        Set<Long> inserting = new HashSet<>();
        for (RowWrite step : steps) {
            AttemptFailure obstacle = locked.get(step.key());
            if (obstacle == null && step.followsOwnInsert() && !inserting.contains(step.sequence())) {
                // The key of a refused insert may belong to another row.
                obstacle = appliedOfEvent(step).isEmpty() ? new AttemptFailure(Refusal.NO_ROW) : null;
            }
            if (obstacle != null) {
                failures.put(step, obstacle);
            } else if (!failures.containsKey(step) || !isSuperseded(step)) {
                admitted.add(step);
                if (step.isInsert()) {
                    inserting.add(step.sequence());
                }
            }
        }
        return admitted;
    }

    /** Returns a refusal for each event that is not wholly applied. */
    Map<PendingChange, Refusal> refusals(KeptRows keptRows) {
        Map<RowWrite, Refusal> ofSteps = withWaits(keptRows);
        Map<PendingChange, Refusal> refusals = new LinkedHashMap<>();
        for (List<RowWrite> steps : byEvent(failures.keySet())) {
            RowWrite first = steps.getFirst();
            if (isOvertakenByDeletion(first)) {
                continue;
            }
            Refusal refusal = steps.stream()
                    .filter(step -> !first.isInsert() || step.isInsert())
                    .map(step -> Objects.requireNonNull(ofSteps.get(step)))
                    .filter(Refusal::mayPassLater)
                    .findFirst()
                    .orElse(Objects.requireNonNull(ofSteps.get(first)));
            refusals.put(
                    first.whole(),
                    appliedOfEvent(first).isEmpty() ? refusal : refusal.ofPart(RowWrite.describe(steps)));
        }
        return refusals;
    }

    /** Whether an update has found no row, which a later write deletes anyway. Nothing of it is then undone. */
    private boolean isOvertakenByDeletion(RowWrite step) {
        return failureOf(step).refusal().equals(Refusal.NO_ROW)
                && !step.isInsert()
                && appliedOf(step.key()).stream()
                        .anyMatch(later -> later.isDeletion() && later.sequence() > step.sequence());
    }

    /** Groups steps by their event, each group in the order of writing. */
    static Collection<List<RowWrite>> byEvent(Collection<RowWrite> steps) {
        return steps.stream()
                .sorted(Comparator.comparingLong(RowWrite::sequence).thenComparingLong(RowWrite::time))
                .collect(Collectors.groupingBy(RowWrite::sequence, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    /** Decides which steps may pass later: those that PostgreSQL may accept then, and those that may need one of them. */
    private Map<RowWrite, Refusal> withWaits(KeptRows keptRows) {
        Waits waits = new Waits();
        failures.forEach((step, failure) -> {
            if (waitsByItself(step, failure)) {
                waits.add(step, failure);
            }
        });
        Map<RowWrite, Refusal> refusals = new HashMap<>();
        failures.forEach((step, failure) -> {
            DocumentKey kept = failure.keptRow();
            boolean follows = waits.mayHelp(step, failure) || (kept != null && keptRows.waits(kept));
            boolean mayPass = waitsByItself(step, failure) || (follows && !isSuperseded(step));
            refusals.put(step, failure.refusal().withMayPassLater(mayPass));
        });
        return refusals;
    }

    /**
     * For a deletion, 23503 reports a child and not a missing parent. A step waits even if a later one has replaced some
     * of its values, since {@code WaitGate} then repeats the push with that one behind it, or with both combined.
     */
    private boolean waitsByItself(RowWrite step, AttemptFailure failure) {
        return failure.refusal().mayPassLater() && !(step.isDeletion() && failure.is("23503"));
    }

    /** What the waiting steps of a batch concern. */
    private static final class Waits {
        private record Transaction(long commit, long time) {}

        private final Set<DocumentKey> documents = new HashSet<>();
        private final Set<DocumentKey> inserts = new HashSet<>();

        /** The tables in which a row waits for its update or deletion. */
        private final Set<String> changedTables = new HashSet<>();

        /** The transactions that have met a lock or a timeout, so PostgreSQL has not seen them whole. */
        private final Set<Transaction> interrupted = new HashSet<>();

        /** For each device, the time of its first step that has met one. */
        private final Map<Actor, Long> interruptedSince = new HashMap<>();

        void add(RowWrite step, AttemptFailure failure) {
            documents.add(step.key());
            if (step.isInsert()) {
                inserts.add(step.key());
            } else {
                changedTables.add(step.table().name().table());
            }
            if (failure.isSlow()) {
                interrupted.add(new Transaction(step.whole().commit(), step.time()));
                interruptedSince.merge(ConnectorEvents.deviceOf(step.change().event()), step.time(), Math::min);
            }
        }

        boolean mayHelp(RowWrite step, AttemptFailure failure) {
            DocumentKey kept = failure.keptRow();
            if (kept != null) {
                return documents.contains(kept);
            }
            if (failure.refusal().equals(Refusal.NO_ROW)) {
                return inserts.contains(step.key());
            }
            if (!failure.mayDependOnOtherRows()) {
                return false;
            }
            long since = interruptedSince.getOrDefault(
                    ConnectorEvents.deviceOf(step.change().event()), Long.MAX_VALUE);
            return interrupted.contains(new Transaction(step.whole().commit(), step.time()))
                    || (failure.kind() == AttemptFailure.Kind.DEFERRED && since != Long.MAX_VALUE)
                    || (failure.isOfTrigger() && step.time() > since)
                    || ((failure.is("23505") || failure.is("23503")) && changedTables.contains(failure.table()));
        }
    }
}
