package io.ibid.core.membership;

import io.ibid.core.query.ColumnQuery;
import io.ibid.core.query.Criterion;
import io.ibid.core.query.PredicateIndex;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.function.Truth;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watches whose sets a changed document may affect: those whose criteria it has met or meets now. Loop only.
 */
final class SetIndex {
    private final TreeMap<String, OfCollection> byCollection = new TreeMap<>();
    private final Map<SetWatch, List<Indexing>> byWatch = new LinkedHashMap<>();

    /** @param set the set's position in the template */
    private record Indexed(SetWatch watch, int set) {}

    private record Indexing(ColumnQuery query, @Nullable List<Criterion> criteria) {}

    private static final class OfCollection {
        private final PredicateIndex<Indexed> byCriteria = new PredicateIndex<>();

        /** How many sets read each field, other than the id. */
        private final Map<Path, Integer> fieldReaders = new TreeMap<>();

        private int wholeReaders;
        private int sets;

        /** @param change 1 for an added set, and -1 for a removed one */
        void count(FieldUse read, int change) {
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

    /** Indexes a set again only if an earlier set that it names has changed. */
    void put(SetWatch watch, FilledSets sets) {
        List<Indexing> all = byWatch.computeIfAbsent(watch, added -> new ArrayList<>());
        for (int i = 0; i < sets.evaluated().size(); i++) {
            ColumnQuery query = sets.evaluated().get(i).bound();
            Indexed indexed = new Indexed(watch, i);
            if (i == all.size()) {
                all.add(add(indexed, query));
            } else if (!query.differsOnlyInTime(all.get(i).query)) {
                drop(indexed, all.get(i));
                all.set(i, add(indexed, query));
            }
        }
    }

    private Indexing add(Indexed indexed, ColumnQuery query) {
        OfCollection index = byCollection.computeIfAbsent(query.collection(), name -> new OfCollection());
        List<Criterion> criteria = selective(query.criteria(), index.byCriteria);
        index.count(query.read(), 1);
        index.byCriteria.add(indexed, criteria);
        return new Indexing(query, criteria);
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
        List<Indexing> all = byWatch.remove(watch);
        for (int i = 0; all != null && i < all.size(); i++) {
            drop(new Indexed(watch, i), all.get(i));
        }
    }

    private void drop(Indexed indexed, Indexing indexing) {
        OfCollection index = Objects.requireNonNull(byCollection.get(indexing.query.collection()));
        index.byCriteria.remove(indexed, indexing.criteria);
        index.count(indexing.query.read(), -1);
        if (index.sets == 0) {
            byCollection.remove(indexing.query.collection());
        }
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
     * Visits the watches that are in step at {@code before}, and that the change of a document affects.
     *
     * @return the number of sets that were tested
     */
    int forEachAffected(Published before, Published after, DocumentKey key, Consumer<SetWatch> visitor) {
        OfCollection index = byCollection.get(key.collection());
        if (index == null) {
            return 0;
        }
        Row was = rowOf(before, key);
        Row is = rowOf(after, key);
        if (index.areAlike(was, is)) {
            return 0; // so the edit of a job costs the same, however many users have it
        }
        return index.byCriteria.find(was, is, indexed -> {
            if (indexed.watch.phase() instanceof SetWatch.InStep(FilledSets sets)
                    && sets.evaluated().get(indexed.set).isAffectedBy(key.id(), is)) {
                visitor.accept(indexed.watch);
            }
        });
    }

    private static @Nullable Row rowOf(Published state, DocumentKey key) {
        Record record = FilledSets.recordOf(state, key);
        return record == null ? null : record.row();
    }
}
