package io.ibid.core.membership;

import io.ibid.core.query.ColumnQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.store.image.FirstArrivalTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Threshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Brings one set to a later snapshot or to another time, by testing only the documents that may differ. Used once. */
final class SetUpdate {
    /** A set that has dropped values runs its query again once this part of its room is free. */
    private static final int REFILL_SHARE = 64;

    private static final Row NO_DOCUMENT = StructRow.of(Value.Struct.EMPTY, Typing.FLEXIBLE);

    private final EvaluatedSet base;
    private final Transition transition;
    private final Published snapshot;
    private final Function<String, EvaluatedSet> earlier;
    private final SetBudget budget;
    private final ColumnQuery bound;

    /** The members that were added, removed or moved. It is not kept during a run of the whole query. */
    private final List<SetMember> moved = new ArrayList<>();

    private SetReferences references;
    private RankedMembers members;
    private boolean overflows;
    private boolean lacksReferences;

    /** Whether the references do not suffice, so that the whole query runs. */
    private boolean needsQuery;

    /**
     * What the updates of all sets of a login share.
     *
     * @param number how many updates the sets have had before
     * @param baseCommit a commit at which the bases hold
     * @param assumed the documents that count with their {@code assumedRows}, whatever the snapshot has
     */
    record Transition(
            long number,
            long baseCommit,
            Published snapshot,
            long clockMs,
            SetBudget budget,
            Set<DocumentKey> assumed,
            Function<DocumentKey, @Nullable Row> assumedRows) {
        Transition(long number, long baseCommit, Published snapshot, long clockMs, SetBudget budget) {
            this(number, baseCommit, snapshot, clockMs, budget, Collections.emptySet(), key -> null);
        }
    }

    /** @param earlier the earlier sets, which are up to date */
    SetUpdate(EvaluatedSet base, Transition transition, Function<String, EvaluatedSet> earlier) {
        this.base = base;
        this.transition = transition;
        this.snapshot = transition.snapshot;
        this.earlier = earlier;
        this.budget = transition.budget;
        this.bound = base.bound().with(name -> earlier.apply(name).values(), transition.clockMs);
        this.references = base.references();
        this.members = base.members();
        this.overflows = base.overflows();
        this.lacksReferences = base.lacksReferences();
    }

    /** Runs the whole query. The values of the base keep their seniority. */
    EvaluatedSet evaluate() {
        needsQuery = true;
        references = SetReferences.EMPTY;
        members = RankedMembers.EMPTY;
        overflows = false;
        lacksReferences = false;
        long before = budget.spent();
        bound.forEachCandidate(source(), () -> budget.spend(1), this::test);
        testAssumed();
        return result(MerkleSet.of(members.values()), budget.spent() - before);
    }

    /** Returns the base itself if nothing differs. */
    @SuppressWarnings("ReferenceEquality") // an unchanged persistent structure is the same object
    EvaluatedSet apply(List<DocumentId> changed) {
        if (bound != base.bound()) {
            if (lacksReferences) {
                return evaluate();
            }
            followDependencies();
        }
        changed.forEach(this::test);
        testAssumed();
        if (needsQuery || (overflows && hasRoomAgain())) {
            return evaluate();
        }
        if (bound == base.bound() && references == base.references() && lacksReferences == base.lacksReferences()) {
            return base;
        }
        List<Value> present = new ArrayList<>();
        List<Value> absent = new ArrayList<>();
        moved.forEach(member -> (members.find(member.value()) == null ? absent : present).add(member.value()));
        return result(base.values().minus(MerkleSet.of(absent)).plus(MerkleSet.of(present)), base.documentsRead());
    }

    /** Returns the members that were added, removed or moved; null if the whole query has run. */
    @Nullable
    List<SetMember> moved() {
        return needsQuery ? null : moved;
    }

    private EvaluatedSet result(MerkleSet values, long documentsRead) {
        MerkleSet.Hash unused = values.hash(); // so the loop never hashes a whole set
        return new EvaluatedSet(
                base.query(), bound, references, members, values, overflows, lacksReferences, documentsRead);
    }

    private boolean hasRoomAgain() {
        return moved.stream()
                        .anyMatch(member -> members.find(member.value()) == null
                                && base.values().contains(member.value()))
                && isWellBelow(members.size(), SyncThreshold.SET_VALUES)
                && isWellBelow(members.bytes(), SyncThreshold.SET_BYTES);
    }

    private static boolean isWellBelow(long amount, Threshold limit) {
        return amount < limit.value() - limit.value() / REFILL_SHARE;
    }

    private Source source() {
        return snapshot.source(FilledSets.WITHOUT_HUSKS);
    }

    // ---- finding the documents

    private void followDependencies() {
        boolean hasNewTime = bound.clockMs() != base.bound().clockMs();
        List<SetQuery.Dependency> dependencies = base.query().dependencies();
        for (int role = 0; role < dependencies.size(); role++) {
            if (dependencies.get(role) instanceof SetQuery.OnSet on) {
                followSet(role, on);
            } else if (hasNewTime && dependencies.get(role) instanceof SetQuery.OnTime on) {
                followTime(role, on);
            }
        }
        if (hasNewTime) {
            testAll(base.references().ofRole(SetReference.POLLED));
        }
    }

    private void followSet(int role, SetQuery.OnSet on) {
        MerkleSet before = base.bound().valuesOf(on.set());
        MerkleSet lost = before.minus(bound.valuesOf(on.set()));
        MerkleSet gained = bound.valuesOf(on.set()).minus(before);
        if (on.key() != null) {
            lost.values().forEach(value -> testAll(base.references().between(role, value, value)));
        } else if (!lost.isEmpty()) {
            testAll(base.references().ofRole(role));
        }
        if (gained.isEmpty()) {
            return;
        }
        if (on.key() != null) {
            bound.forEachCandidateWith(on.key(), gained, source(), () -> budget.spend(1), this::test);
        } else {
            bound.forEachCandidate(source(), () -> budget.spend(1), this::test);
        }
    }

    /** A comparison changes only for the keys between the two bounds, whichever way the time has moved. */
    private void followTime(int role, SetQuery.OnTime on) {
        Value from = base.bound().evaluate(on.bound(), NO_DOCUMENT);
        Value to = bound.evaluate(on.bound(), NO_DOCUMENT);
        testBetween(role, from, to);
        if (DateOrder.isZoned(from) || DateOrder.isZoned(to)) {
            testBetween(role, DateOrder.instantOf(from), DateOrder.instantOf(to));
        }
    }

    private void testBetween(int role, Value from, Value to) {
        int order = ValueOrder.compare(from, to);
        if (!from.getClass().equals(to.getClass())) {
            testAll(base.references().ofRole(role));
        } else if (order != 0) {
            testAll(base.references().between(role, order < 0 ? from : to, order < 0 ? to : from));
        }
    }

    private void testAssumed() {
        for (DocumentKey key : transition.assumed) {
            if (key.collection().equals(bound.collection())) {
                test(key.id());
            }
        }
    }

    private void testAll(List<SetReference> found) {
        budget.spend(found.size());
        found.forEach(reference -> test(reference.document()));
    }

    // ---- applying one document

    /** Replaces the references of a document by those that it has now. Idempotent. */
    private void test(DocumentId document) {
        DocumentKey key = new DocumentKey(bound.collection(), document);
        if (transition.assumed.contains(key)) {
            replaceReferences(document, transition.assumedRows.apply(key), null);
        } else {
            Record record = FilledSets.recordOf(snapshot, key);
            replaceReferences(document, record == null ? null : record.row(), record);
        }
    }

    private void replaceReferences(DocumentId document, @Nullable Row row, @Nullable Record record) {
        Map<Value, GivenValue> given = new TreeMap<>(ValueOrder.TOTAL);
        SortedSet<SetReference> added = base.query().referencesOf(bound, row, value -> {
            budget.spend(1);
            given.put(value.value(), value);
        });
        for (SetReference known : references.of(document)) {
            if (!added.remove(known)) {
                budget.spend(1);
                remove(known);
            }
        }
        if (added.isEmpty()) {
            return;
        }
        Function<GivenValue, Seniority> recorded = record == null
                ? value -> new Seniority(Long.MAX_VALUE, 0, 0, value.position())
                : base.query()
                        .seniority()
                        .of(record, FirstArrivalTable.arrivalsOf(snapshot.image(), record), bound, earlier);
        for (SetReference reference : added) {
            if (reference.role() == SetReference.GIVES) {
                give(reference, recorded.apply(Objects.requireNonNull(given.get(reference.value()))));
            } else if (areReferencesFull()) {
                lacksReferences = true;
            } else {
                references = references.with(reference);
            }
        }
    }

    private boolean areReferencesFull() {
        return SyncThreshold.SET_REFERENCE_BYTES.isExceededBy(references.memoryBytes());
    }

    private void remove(SetReference reference) {
        references = references.without(reference);
        if (reference.role() == SetReference.GIVES) {
            SetMember member = Objects.requireNonNull(members.find(reference.value()));
            SetReference next = references.firstGiving(reference.value());
            if (next == null || !next.sortKey().equals(member.sortKey())) {
                needsQuery |= lacksReferences;
                replace(
                        member,
                        next == null
                                ? null
                                : SetMember.of(
                                        next, member.seniority(), base.query().uses()));
            }
        }
    }

    private void give(SetReference reference, Seniority recorded) {
        SetMember member = members.find(reference.value());
        SetReference rival = member == null ? null : references.firstGiving(reference.value());
        boolean isFirst = rival == null || SetReference.ORDER.compare(reference, rival) < 0;
        if (rival != null && areReferencesFull()) {
            lacksReferences = true;
            references = isFirst ? references.without(rival).with(reference) : references;
        } else {
            references = references.with(reference);
        }
        Seniority seniority = seniorityOf(reference.value(), recorded);
        if (member != null && member.seniority().compareTo(seniority) < 0) {
            seniority = member.seniority();
        }
        SetMember placed = SetMember.of(
                isFirst ? reference : Objects.requireNonNull(rival),
                seniority,
                base.query().uses());
        if (!placed.equals(member)) {
            replace(member, placed);
            dropBeyondLimits();
        }
    }

    /**
     * A value keeps its seniority while it stays. A new one is younger than all of the base, whatever its record shows.
     * Among the new ones the records decide, as for a new login.
     */
    private Seniority seniorityOf(Value value, Seniority recorded) {
        SetMember known = base.members().find(value);
        if (known != null) {
            return known.seniority();
        }
        if (transition.number == 0 || recorded.commit() > transition.baseCommit) {
            return recorded;
        }
        long earliestCommit = Math.min(transition.baseCommit + 1, snapshot.commitId());
        return new Seniority(earliestCommit, transition.number, recorded.commit(), recorded.position());
    }

    private void dropBeyondLimits() {
        while (SyncThreshold.SET_VALUES.isExceededBy(members.size())
                || SyncThreshold.SET_BYTES.isExceededBy(members.bytes())) {
            SetMember last = members.byPlace().get(members.size() - 1);
            for (SetReference reference : references.between(SetReference.GIVES, last.value(), last.value())) {
                references = references.without(reference);
            }
            replace(last, null);
            overflows = true;
        }
    }

    private void replace(@Nullable SetMember before, @Nullable SetMember after) {
        if (before != null) {
            members = members.without(before);
            noteMove(before);
        }
        if (after != null) {
            members = members.with(after);
            noteMove(after);
        }
    }

    private void noteMove(SetMember member) {
        needsQuery |= moved.size() > 4 * SyncThreshold.SET_VALUES.value();
        if (!needsQuery) {
            moved.add(member);
        }
    }
}
