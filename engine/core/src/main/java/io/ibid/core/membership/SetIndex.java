package io.ibid.core.membership;

import io.ibid.core.query.Criterion;
import io.ibid.core.query.PredicateIndex;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.function.Truth;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watches whose sets a changed document may affect: those to which it has given a value, and those whose
 * criteria it meets now. Loop only.
 */
final class SetIndex {
    private final TreeMap<String, OfCollection> byCollection = new TreeMap<>();
    private final Map<SetWatch, List<Indexed>> byWatch = new LinkedHashMap<>();

    private record Indexed(
            SetWatch watch, EvaluatedSet set, @Nullable List<Criterion> criteria) {}

    private static final class OfCollection {
        private final PredicateIndex<Indexed> byCriteria = new PredicateIndex<>();
        private final Map<DocumentId, List<Indexed>> byDocument = new LinkedHashMap<>();

        /** How many sets read each field, other than the id. */
        private final Map<Path, Integer> fieldReaders = new TreeMap<>();

        private int wholeReaders;
        private int sets;

        /** @param change 1 for an added set, and -1 for a removed one */
        void count(EvaluatedSet set, int change) {
            FieldUse read = set.query().read();
            sets += change;
            wholeReaders += read.whole() ? change : 0;
            for (Path path : read.paths()) {
                if (!FieldUse.isOfId(path) && fieldReaders.merge(path, change, Integer::sum) == 0) {
                    fieldReaders.remove(path);
                }
            }
        }

        /** Returns whether no set can tell the two versions apart. */
        boolean areAlike(@Nullable Row before, @Nullable Row after) {
            if (before == null || after == null || wholeReaders > 0) {
                return false;
            }
            for (Path path : fieldReaders.keySet()) {
                if (!before.field(path).equals(after.field(path))) {
                    return false;
                }
            }
            return true;
        }
    }

    void add(SetWatch watch, FilledSets sets) {
        List<Indexed> all = new ArrayList<>();
        for (EvaluatedSet set : sets.evaluated()) {
            OfCollection index = byCollection.computeIfAbsent(set.query().collection(), name -> new OfCollection());
            Indexed indexed = new Indexed(watch, set, selective(set.query().criteria(), index.byCriteria));
            index.count(set, 1);
            index.byCriteria.add(indexed, indexed.criteria);
            for (DocumentId document : set.documents()) {
                index.byDocument
                        .computeIfAbsent(document, id -> new ArrayList<>(1))
                        .add(indexed);
            }
            all.add(indexed);
        }
        byWatch.put(watch, all);
    }

    /** Avoids a test such as {@code ended IS MISSING}, which few sets may share but most documents meet. */
    private static @Nullable List<Criterion> selective(List<List<Criterion>> alternatives, PredicateIndex<?> index) {
        List<List<Criterion>> narrow = alternatives.stream()
                .filter(criteria -> criteria.stream().noneMatch(SetIndex::isBroad))
                .toList();
        return index.leastShared(narrow.isEmpty() ? alternatives : narrow);
    }

    private static boolean isBroad(Criterion criterion) {
        return !(criterion instanceof Criterion.OneOf oneOf)
                || oneOf.values().stream().anyMatch(value -> Truth.isAbsent(value) || value instanceof Value.Bool);
    }

    void remove(SetWatch watch) {
        for (Indexed indexed : byWatch.getOrDefault(watch, List.of())) {
            String collection = indexed.set.query().collection();
            OfCollection index = Objects.requireNonNull(byCollection.get(collection));
            index.byCriteria.remove(indexed, indexed.criteria);
            for (DocumentId document : indexed.set.documents()) {
                index.byDocument.computeIfPresent(document, (id, sets) -> {
                    sets.remove(indexed);
                    return sets.isEmpty() ? null : sets;
                });
            }
            index.count(indexed.set, -1);
            if (index.sets == 0) {
                byCollection.remove(collection);
            }
        }
        byWatch.remove(watch);
    }

    void clear() {
        byCollection.clear();
        byWatch.clear();
    }

    boolean covers(String collection) {
        return byCollection.containsKey(collection);
    }

    SortedSet<String> collections() {
        return new TreeSet<>(byCollection.keySet());
    }

    /**
     * Adds the watches that the document affects in this state.
     *
     * @param before a state at which all indexed sets hold; null if none is at hand
     * @return the number of sets that were tested
     */
    int findAffected(@Nullable Published before, Published state, DocumentKey key, Collection<SetWatch> affected) {
        OfCollection index = byCollection.get(key.collection());
        if (index == null) {
            return 0;
        }
        Row row = FilledSets.rowOf(state, key);
        List<Indexed> candidates = new ArrayList<>(index.byDocument.getOrDefault(key.id(), List.of()));
        boolean isHeld = !candidates.isEmpty();
        if (isHeld && before != null && index.areAlike(FilledSets.rowOf(before, key), row)) {
            return 0; // so the edit of a job costs the same, however many users have it
        }
        index.byCriteria.find(null, row, candidates::add);
        for (Indexed indexed : candidates) {
            if (indexed.set.isAffectedBy(key.id(), row)) {
                affected.add(indexed.watch);
            }
        }
        return candidates.size();
    }
}
