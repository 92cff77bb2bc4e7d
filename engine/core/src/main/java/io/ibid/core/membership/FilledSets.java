package io.ibid.core.membership;

import io.ibid.core.auth.LoginSets;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.ColumnQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The sets of one login on one snapshot, and the permissions that they give. It holds no snapshot. Immutable. */
public final class FilledSets {
    /** A concurrent edit of a deleted membership leaves a husk, which must not bring the access back. */
    private static final ReadSettings WITHOUT_HUSKS = new ReadSettings(true);

    private final List<EvaluatedSet> evaluated = new ArrayList<>();
    private final List<SetValues> sets = new ArrayList<>();
    private final SortedSet<String> collections = new TreeSet<>();
    private final Permissions permissions;
    private final Permissions full;
    private final Published.Position position;

    FilledSets(PermissionsTemplate template, Value.Struct loginArguments, Published snapshot) {
        this.position = snapshot.position();
        Value.Struct arguments = loginArguments;
        for (SetDefinition definition : template.sets()) {
            EvaluatedSet set = evaluate(template, definition, arguments, snapshot);
            evaluated.add(set);
            collections.add(set.query().collection());
            arguments = arguments.with(
                    definition.name(),
                    new Value.Array(set.elements().stream()
                            .map(EvaluatedSet.Element::value)
                            .toList()));
        }
        long freeBytes =
                TransportThreshold.PERMISSIONS_BYTES.value() - Placeholders.jsonBytes(template.fill(name -> List.of()));
        List<List<Value>> kept = Truncation.fit(evaluated, freeBytes);
        for (int i = 0; i < kept.size(); i++) {
            SetDefinition definition = template.sets().get(i);
            EvaluatedSet set = evaluated.get(i);
            List<Value> values = kept.get(i);
            boolean isTruncated =
                    set.overflows() || values.size() < set.elements().size();
            sets.add(new SetValues(
                    definition.name(),
                    template.queryOf(definition),
                    set.query().collection(),
                    values,
                    values.size(), 0, isTruncated, set.skipped(), List.of()));
        }
        this.permissions = fill(template, sortedValues());
        SetMembers members = SetMembers.EMPTY;
        for (int i = 0; i < sets.size(); i++) {
            if (evaluated.get(i).uses() > 0) {
                members = members.with(
                        sets.get(i).name(), MerkleSet.of(sets.get(i).values()));
            }
        }
        this.full = template.withSetParameters().withMembers(members);
    }

    static Permissions fill(PermissionsTemplate template, Map<String, List<Value>> values) {
        return Permissions.parse(template.fill(name -> Objects.requireNonNull(values.get(name))));
    }

    /** Returns the values of each set by its name, as the rules list them. */
    Map<String, List<Value>> sortedValues() {
        Map<String, List<Value>> sorted = new TreeMap<>();
        for (SetValues set : sets) {
            sorted.put(
                    set.name(), set.values().stream().sorted(ValueOrder.TOTAL).toList());
        }
        return sorted;
    }

    private static EvaluatedSet evaluate(
            PermissionsTemplate template, SetDefinition set, Value.Struct arguments, Published snapshot) {
        try {
            ColumnQuery query = new ColumnQuery(template.queryOf(set), arguments);
            return new EvaluatedSet(query, template.uses(set), snapshot.source(WITHOUT_HUSKS));
        } catch (IbidException failure) {
            throw new SetsUnavailableException("the set \"" + set.name() + "\"", failure);
        }
    }

    /** Returns the filled rules. Their lists are sorted, so the same values in another order give equal permissions. */
    public Permissions permissions() {
        return permissions;
    }

    /** Returns the rules with all values of the sets that they name. */
    public Permissions full() {
        return full;
    }

    /** Returns the values that the credential holds. */
    public SetMembers credentialMembers() {
        return full.members();
    }

    /** @param evaluatedAtMs the wall time before the snapshot was taken */
    public LoginSets forLogin(long evaluatedAtMs) {
        return new LoginSets(
                full.withMembers(credentialMembers()),
                sets.stream()
                        .filter(SetValues::isTruncated)
                        .map(SetValues::name)
                        .toList(),
                evaluatedAtMs);
    }

    public List<SetValues> sets() {
        return List.copyOf(sets);
    }

    /**
     * Returns whether no value of the same login's earlier sets is missing. A set stands only after a positive IN, so no
     * right has then ended.
     */
    public boolean includes(FilledSets earlier) {
        for (int i = 0; i < sets.size(); i++) {
            if (!new LinkedHashSet<>(sets.get(i).values())
                    .containsAll(earlier.sets.get(i).values())) {
                return false;
            }
        }
        return true;
    }

    /** Returns up to {@code max} husks that would give the set a value if they were inserted again. It runs a query. */
    public List<DocumentId> skippedHusks(String set, Published snapshot, int max) {
        ColumnQuery query = evaluated.get(sets.stream().map(SetValues::name).toList().indexOf(set)).query();
        List<DocumentId> husks = new ArrayList<>();
        query.forEachMatch(snapshot.source(new ReadSettings(false)), row -> {
            if (husks.size() < max && rowOf(snapshot, new DocumentKey(query.collection(), row.documentId())) == null) {
                husks.add(row.documentId());
            }
        }, husks::clear);
        return husks;
    }

    /** Estimates the heap size, for a cache. */
    public long memoryBytes() {
        return evaluated.stream().mapToLong(EvaluatedSet::memoryBytes).sum();
    }

    List<EvaluatedSet> evaluated() {
        return evaluated;
    }

    /** Returns the state on which the sets were evaluated. */
    Published.Position position() {
        return position;
    }

    long documentsRead() {
        return evaluated.stream().mapToLong(EvaluatedSet::documentsRead).sum();
    }

    /**
     * Returns true if the change index proves that the snapshot has the same sets.
     *
     * @param known a state that has these sets
     * @param extraChanges how many changed documents may be read beyond {@link SyncThreshold#SET_CHECKED_CHANGES}
     */
    boolean holdAt(Published snapshot, Published.Position known, long extraChanges) {
        if (snapshot.position().equals(known)) {
            return true;
        }
        if (!snapshot.listsChangesAfter(known)) {
            return false;
        }
        try (ChangeScan changes = snapshot.changes(collections, known.commit(), null)) {
            long read = 0;
            for (ChangeEntry change = changes.next(); change != null; change = changes.next()) {
                if (SyncThreshold.SET_CHECKED_CHANGES.isExceededBy(++read - extraChanges)
                        || areAffectedBy(change.key(), rowOf(snapshot, change.key()))) {
                    return false;
                }
            }
            return true;
        }
    }

    /** @param row see {@link #rowOf} */
    boolean areAffectedBy(DocumentKey key, @Nullable Row row) {
        for (EvaluatedSet set : evaluated) {
            if (set.query().collection().equals(key.collection()) && set.isAffectedBy(key.id(), row)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the document as sets see it; null if it is absent or a husk. */
    static @Nullable Row rowOf(Published snapshot, DocumentKey key) {
        Record record = snapshot.record(key);
        return record != null && record.isVisible(WITHOUT_HUSKS.hideHusks()) ? record.row(Typing.FLEXIBLE) : null;
    }
}
