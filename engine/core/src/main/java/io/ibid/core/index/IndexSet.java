package io.ibid.core.index;

import io.ibid.core.query.data.IndexCatalogue;
import io.ibid.core.query.data.IndexShape;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The indexes that a store has at one moment. Immutable: each change returns a new set. */
public final class IndexSet {

    /** The set of a store that has never had an index. */
    public static final IndexSet NONE = new IndexSet(new TreeMap<>(), 0, new Finished(List.of(), List.of()));

    private final TreeMap<Integer, Index> byNumber;
    private final TreeMap<String, List<Index>> kept = new TreeMap<>();
    private final List<Index> outdated;
    private final int lastNumber;
    private final Finished finished;

    private IndexSet(TreeMap<Integer, Index> byNumber, int lastNumber, Finished before) {
        this.byNumber = byNumber;
        this.lastNumber = lastNumber;
        for (Index index : byNumber.values()) {
            if (!index.isDropped()) {
                kept.computeIfAbsent(index.shape().collection(), name -> new ArrayList<>())
                        .add(index);
            }
        }
        List<IndexShape> ready = byNumber.values().stream()
                .filter(Index::isReady)
                .map(Index::shape)
                .toList();
        List<IndexShape> awaited = byNumber.values().stream()
                .filter(index ->
                        index.shape().kind() == IndexShape.Kind.FULLTEXT && !index.isReady() && !index.isDropped())
                .map(Index::shape)
                .toList();
        this.finished =
                ready.equals(before.all) && awaited.equals(before.awaited) ? before : new Finished(ready, awaited);
        this.outdated = byNumber.values().stream().filter(Index::isOutdated).toList();
    }

    /**
     * Returns the set of these indexes.
     *
     * @param lastNumber the greatest index number ever assigned
     */
    public static IndexSet of(Collection<Index> indexes, int lastNumber) {
        TreeMap<Integer, Index> byNumber = new TreeMap<>();
        indexes.forEach(index -> byNumber.put(index.number(), index));
        return new IndexSet(byNumber, lastNumber, NONE.finished);
    }

    /** Returns all indexes, including dropped ones, ordered by number. */
    public List<Index> all() {
        return List.copyOf(byNumber.values());
    }

    public boolean isEmpty() {
        return byNumber.isEmpty();
    }

    public List<Index> outdated() {
        return outdated;
    }

    /** Returns the greatest {@link Index#requiredVersion}. */
    public int requiredVersion() {
        int version = 0;
        for (Index index : byNumber.values()) {
            version = Math.max(version, index.requiredVersion());
        }
        return version;
    }

    /** Returns the greatest index number ever assigned. */
    public int lastNumber() {
        return lastNumber;
    }

    /** Returns the indexes that writes to a collection must maintain, whether they are finished or not. */
    public List<Index> of(String collection) {
        return kept.isEmpty() ? List.of() : kept.getOrDefault(collection, List.of());
    }

    /** Returns the finished indexes, which statements may use. */
    public IndexCatalogue catalogue() {
        return finished;
    }

    public @Nullable Index find(int number) {
        return byNumber.get(number);
    }

    /** Returns the index of that name, finished or not, or null if it does not exist or is dropped. */
    public @Nullable Index find(String collection, String name) {
        for (Index index : of(collection)) {
            if (index.shape().name().equals(name)) {
                return index;
            }
        }
        return null;
    }

    /** Returns the finished index that has this shape. */
    public Index finished(IndexShape shape) {
        Index index = find(shape.collection(), shape.name());
        if (index == null || !index.isReady() || !index.shape().equals(shape)) {
            throw new AssertionError("not an index of this catalogue: " + shape);
        }
        return index;
    }

    /** Returns the set with a new index, which has the next number and no entries. */
    public IndexSet created(IndexShape shape) {
        return put(new Index(lastNumber + 1, shape, Index.Building.START));
    }

    /** Returns the set with one index in another state. */
    public IndexSet moved(int number, Index.State state) {
        Index index = byNumber.get(number);
        if (index == null) {
            throw new AssertionError("no index has the number " + number);
        }
        return put(index.with(state));
    }

    private IndexSet put(Index index) {
        TreeMap<Integer, Index> next = new TreeMap<>(byNumber);
        next.put(index.number(), index);
        return new IndexSet(next, Math.max(lastNumber, index.number()), finished);
    }

    /** Returns the set without an index whose entries have all been removed. */
    public IndexSet without(int number) {
        TreeMap<Integer, Index> next = new TreeMap<>(byNumber);
        next.remove(number);
        return new IndexSet(next, lastNumber, finished);
    }

    /** The finished indexes. Successive sets share one instance for as long as its contents are the same. */
    private static final class Finished implements IndexCatalogue {
        private final List<IndexShape> all;
        private final List<IndexShape> awaited;
        private final SortedMap<String, List<IndexShape>> ordered = new TreeMap<>();
        private final SortedMap<String, List<IndexShape>> inverted = new TreeMap<>();

        Finished(List<IndexShape> shapes, List<IndexShape> awaited) {
            this.awaited = awaited;
            all = shapes;
            List<IndexShape> byName = new ArrayList<>(shapes);
            byName.sort((one, other) -> one.name().compareTo(other.name()));
            byName.forEach(shape -> (shape.isInverted() ? inverted : ordered)
                    .computeIfAbsent(shape.collection(), name -> new ArrayList<>())
                    .add(shape));
        }

        @Override
        public List<IndexShape> of(String collection) {
            return ordered.getOrDefault(collection, List.of());
        }

        @Override
        public List<IndexShape> inverted(String collection) {
            return inverted.getOrDefault(collection, List.of());
        }

        @Override
        public List<IndexShape> awaited(String collection) {
            return awaited.stream()
                    .filter(shape -> shape.collection().equals(collection))
                    .toList();
        }
    }
}
