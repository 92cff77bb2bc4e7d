package io.ibid.core.membership;

import io.ibid.core.auth.LoginSets;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.ColumnQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sets of one login on one snapshot, and the permissions that they give. It holds no snapshot. Immutable. */
public final class FilledSets {
    /** A concurrent edit of a deleted membership leaves a husk, which must not bring the access back. */
    static final ReadSettings WITHOUT_HUSKS = new ReadSettings(true);

    /** The heap that a byte of a credential takes once it is compiled, roughly. */
    private static final int HEAP_PER_CREDENTIAL_BYTE = 8;

    private final PermissionsTemplate template;
    private final List<EvaluatedSet> evaluated;
    private final CredentialSets credential;
    private final Permissions full;
    private final long updates;

    private FilledSets(
            PermissionsTemplate template,
            List<EvaluatedSet> evaluated,
            CredentialSets credential,
            Permissions rules,
            long updates) {
        this.updates = updates;
        this.template = template;
        this.evaluated = evaluated;
        this.credential = credential;
        TreeMap<String, MerkleSet> bySet = new TreeMap<>();
        named().forEach(set -> bySet.put(set.query().name(), set.values()));
        this.full = rules.withMembers(new SetMembers(bySet));
    }

    /** Compiles and runs the queries. */
    static FilledSets evaluate(
            PermissionsTemplate template, Value.Struct login, Published snapshot, long clockMs, SetBudget budget) {
        List<EvaluatedSet> sets =
                compile(template, login).stream().map(EvaluatedSet::unevaluated).toList();
        return new FilledSets(template, sets, new CredentialSets(template, sets, null), template.withSetParameters(), 0)
                .update(new SetUpdate.Transition(0, 0, snapshot, clockMs, budget), null);
    }

    private static List<SetQuery> compile(PermissionsTemplate template, Value.Struct login) {
        List<SetQuery> queries = new ArrayList<>();
        Value.Struct arguments = login;
        for (SetDefinition definition : template.sets()) {
            try {
                queries.add(new SetQuery(template, definition, arguments));
            } catch (IbidException failure) {
                throw unavailable(definition.name(), failure);
            }
            arguments = arguments.with(definition.name(), Value.Array.EMPTY);
        }
        return queries;
    }

    /**
     * Returns the sets at a snapshot and a time; this object if nothing differs.
     *
     * @param known a state that has these sets
     */
    FilledSets advance(Published.Position known, Published snapshot, long clockMs, SetBudget budget) {
        return update(
                new SetUpdate.Transition(updates, known.commit(), snapshot, clockMs, budget),
                changesAfter(known, snapshot, budget));
    }

    /** Like {@link #advance}, for a login of the same user at another time. */
    FilledSets advanceToLogin(
            Value.Struct login, Published.Position known, Published snapshot, long clockMs, SetBudget budget) {
        List<EvaluatedSet> sets = new ArrayList<>();
        Set<String> outdated = new TreeSet<>();
        for (SetQuery query : compile(template, login)) {
            EvaluatedSet set = evaluated.get(sets.size());
            if (query.mayReadLoginTime()) {
                outdated.add(query.name());
            }
            sets.add(query.mayReadLoginTime() ? set.withQuery(query) : set);
        }
        return new FilledSets(template, sets, credential, full, updates)
                .update(
                        new SetUpdate.Transition(updates, known.commit(), snapshot, clockMs, budget),
                        changesAfter(known, snapshot, budget),
                        outdated);
    }

    /** Returns the changed documents by collection; null if they are unknown, or if the queries read fewer. */
    private @Nullable Map<String, List<DocumentId>> changesAfter(
            Published.Position known, Published snapshot, SetBudget budget) {
        if (snapshot.position().equals(known)) {
            return new TreeMap<>();
        }
        if (!snapshot.listsChangesAfter(known)) {
            return null;
        }
        Map<String, List<DocumentId>> changed = new TreeMap<>();
        evaluated.forEach(set -> changed.put(set.bound().collection(), new ArrayList<>()));
        long excess = -documentsRead();
        try (ChangeScan changes = snapshot.changes(new TreeSet<>(changed.keySet()), known.commit(), null)) {
            for (ChangeEntry change = changes.next(); change != null; change = changes.next()) {
                if (SyncThreshold.SET_CHECKED_CHANGES.isExceededBy(++excess)) {
                    return null;
                }
                budget.spend(1);
                Objects.requireNonNull(changed.get(change.key().collection()))
                        .add(change.key().id());
            }
        }
        return changed;
    }

    private FilledSets update(SetUpdate.Transition transition, @Nullable Map<String, List<DocumentId>> changed) {
        return update(transition, changed, Collections.emptySet());
    }

    /** @param outdated the sets whose whole query must run */
    @SuppressWarnings("ReferenceEquality") // an unchanged set is the same object
    private FilledSets update(
            SetUpdate.Transition transition, @Nullable Map<String, List<DocumentId>> changed, Set<String> outdated) {
        Map<String, EvaluatedSet> updated = new LinkedHashMap<>();
        boolean differs = false;
        boolean keepsCredential = true;
        for (EvaluatedSet set : evaluated) {
            String name = set.query().name();
            try {
                SetUpdate update =
                        new SetUpdate(set, transition, earlier -> Objects.requireNonNull(updated.get(earlier)));
                EvaluatedSet next = changed == null || outdated.contains(name)
                        ? update.evaluate()
                        : update.apply(changed.getOrDefault(set.bound().collection(), List.of()));
                updated.put(name, next);
                differs |= next != set;
                List<SetMember> moved = update.moved();
                keepsCredential &=
                        moved != null && moved.stream().noneMatch(member -> credential.dependsOn(name, member));
            } catch (IbidException failure) {
                throw unavailable(name, failure);
            }
        }
        List<EvaluatedSet> sets = List.copyOf(updated.values());
        return differs
                ? new FilledSets(
                        template,
                        sets,
                        keepsCredential ? credential : new CredentialSets(template, sets, credential),
                        full,
                        updates + 1)
                : this;
    }

    private static SetsUnavailableException unavailable(String set, IbidException failure) {
        return new SetsUnavailableException("the set \"" + set + "\"", failure);
    }

    /** Returns the sets that rules name. */
    private Stream<EvaluatedSet> named() {
        return evaluated.stream().filter(set -> set.query().uses() > 0);
    }

    /** Returns the rules of the credential, which the first call compiles. Equal values give equal permissions. */
    public Permissions permissions() {
        return credential.permissions();
    }

    /** Returns the rules with all values of the sets that they name. */
    public Permissions full() {
        return full;
    }

    /** Returns the values that the credential holds. */
    public SetMembers credentialMembers() {
        return credential.members();
    }

    /** @param evaluatedAtMs the wall time before the snapshot was taken */
    public LoginSets forLogin(long evaluatedAtMs) {
        return new LoginSets(
                full.withMembers(credentialMembers()),
                namesOf(SetValues::isTruncated, named()),
                namesOf(SetValues::exceedsLimit, evaluated.stream()),
                namesOf(set -> set.skipped() > 0, evaluated.stream()),
                evaluatedAtMs);
    }

    private List<String> namesOf(Predicate<SetValues> test, Stream<EvaluatedSet> sets) {
        return sets.map(set -> set.describe(credentialMembers()))
                .filter(test)
                .map(SetValues::name)
                .toList();
    }

    /**
     * Returns the sets as they would be if some documents had other content.
     *
     * @param snapshot a state that has these sets
     * @param rows returns null for a document that is absent or a husk
     */
    public FilledSets assuming(
            Published snapshot, SortedSet<DocumentKey> changed, Function<DocumentKey, @Nullable Row> rows) {
        long clockMs =
                evaluated.stream().mapToLong(set -> set.bound().clockMs()).max().orElse(0);
        return update(
                new SetUpdate.Transition(
                        updates, snapshot.commitId(), snapshot, clockMs, SetBudget.unlimited(), changed, rows),
                Collections.emptyMap());
    }

    /**
     * Returns whether a new version of a document gives a set a value that the old one does not, at {@code fromMs} or later.
     * If the times cannot be told, it returns true.
     */
    public boolean givesMore(String collection, @Nullable Row before, Row after, long fromMs) {
        return evaluated.stream()
                .anyMatch(set -> set.bound().collection().equals(collection)
                        && new WideningCheck(set, before, after, fromMs).widens());
    }

    /** Describes each set. The cost does not grow with the values. */
    public List<SetValues> sets() {
        return evaluated.stream().map(set -> set.describe(credentialMembers())).toList();
    }

    /**
     * Returns whether the full rights lack no value of the same login's earlier ones. A set stands only after a positive IN, so no
     * right has then ended.
     */
    public boolean includes(FilledSets earlier) {
        return earlier.full.members().minus(full.members()).isEmpty();
    }

    /** Returns up to {@code max} husks that meet the condition of a set. It runs a query. */
    public List<DocumentId> skippedHusks(String name, Published snapshot, int max) {
        ColumnQuery query = evaluated.stream()
                .filter(set -> set.query().name().equals(name))
                .findFirst()
                .orElseThrow()
                .bound();
        SortedSet<DocumentId> husks = new TreeSet<>();
        query.forEachCandidate(snapshot.source(ReadSettings.SHOWN), () -> {}, id -> {
            Record record = snapshot.record(new DocumentKey(query.collection(), id));
            if (husks.size() < max
                    && record != null
                    && !record.isVisible(WITHOUT_HUSKS.hideHusks())
                    && query.matches(record.row())) {
                husks.add(id);
            }
        });
        return List.copyOf(husks);
    }

    /** Estimates the heap size, for a cache. */
    public long memoryBytes() {
        return evaluated.stream().mapToLong(EvaluatedSet::memoryBytes).sum()
                + HEAP_PER_CREDENTIAL_BYTE * credentialMembers().bytes();
    }

    List<EvaluatedSet> evaluated() {
        return evaluated;
    }

    long polledDocuments() {
        return evaluated.stream().mapToLong(EvaluatedSet::polledDocuments).sum();
    }

    boolean readsClock() {
        return evaluated.stream().anyMatch(set -> set.bound().readsClock());
    }

    /** Estimates the cost of running the queries. */
    long documentsRead() {
        return evaluated.stream()
                .mapToLong(set -> Math.max(set.documentsRead(), set.members().size()))
                .sum();
    }

    /** Returns null if the document is absent or a husk. */
    static @Nullable Record recordOf(Published snapshot, DocumentKey key) {
        Record record = snapshot.record(key);
        return record != null && record.isVisible(WITHOUT_HUSKS.hideHusks()) ? record : null;
    }
}
