package io.ibid.core.query.access;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Term;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Whether the entries of an index, or documents by id, come in a wanted order. */
enum IndexOrder {
    NONE,
    FORWARD,
    /** When the index is read from its end. */
    REVERSE,
    /** When it is read from its end, but entries with the same keys by ascending id. */
    STABLE_REVERSE;

    /**
     * How far the entries of an index come in a wanted order.
     *
     * @param direction in which it is read; NONE when it does not matter or does not help
     * @param keys how many of the wanted keys they are sorted by
     */
    record Beginning(IndexOrder direction, int keys) {}

    boolean isReverse() {
        return this == REVERSE || this == STABLE_REVERSE;
    }

    /** The direction in which the order of the ids is the wanted one. */
    static IndexOrder ofIds(List<Demand.OrderKey> wanted) {
        Beginning beginning = beginning(List.of(), 0, 0, wanted);
        return beginning.keys() < wanted.size()
                ? NONE
                : beginning.direction() == NONE ? FORWARD : beginning.direction();
    }

    /**
     * How spans of an index are read so that their entries come in the whole order; null when they cannot. Where it
     * does not do to read one span after the other, they may be merged: the keys that have one value in each of them
     * are then no part of the order.
     */
    static Plan.@Nullable EntryOrder of(IndexShape index, IndexSpans spans, List<Demand.OrderKey> wanted) {
        int fixed = spans.fixedKeys();
        int last = QueryThreshold.MERGED_INDEX_SPANS.isExceededBy(spans.spans().size())
                ? fixed
                : Math.max(fixed, spans.steadyKeys());
        for (int from = fixed; from <= last; from++) {
            Beginning beginning = beginning(index.keys(), fixed, from, wanted);
            if (beginning.keys() == wanted.size()) {
                IndexOrder direction = beginning.direction();
                return new Plan.EntryOrder(
                        direction.isReverse(), direction == STABLE_REVERSE, from == fixed ? 0 : from);
            }
        }
        return null;
    }

    /**
     * Compares the keys of an index with a wanted order. Entries with equal keys are ordered by id.
     *
     * @param fixedKeys how many of the first keys have a single value, which makes them part of any order
     * @param from the number of the first key that the entries are sorted by
     */
    static Beginning beginning(List<IndexShape.Key> keys, int fixedKeys, int from, List<Demand.OrderKey> wanted) {
        Set<Path> settled = new TreeSet<>();
        keys.subList(0, fixedKeys).forEach(key -> settled.add(key.path()));
        IndexOrder order = NONE;
        int at = from;
        int sorted = 0;
        for (Demand.OrderKey next : wanted) {
            if (!settled.contains(next.path())) {
                if (at == keys.size()) {
                    IndexOrder whole = next.path().equals(Term.ID) ? order.withIds(next.descending()) : NONE;
                    return whole == NONE ? new Beginning(order, sorted) : new Beginning(whole, wanted.size());
                }
                IndexShape.Key key = keys.get(at);
                IndexOrder direction = next.descending() == key.descending() ? FORWARD : STABLE_REVERSE;
                if (!next.path().equals(key.path()) || (order != NONE && order != direction)) {
                    break;
                }
                order = direction;
                if (key.path().equals(Term.ID)) {
                    return new Beginning(order, wanted.size()); // no two documents share it
                }
                settled.add(key.path());
                at++;
            }
            sorted++;
        }
        return new Beginning(order, sorted);
    }

    /** The same with the order of the ids behind it; NONE when an index does not have both. */
    private IndexOrder withIds(boolean descending) {
        if (!descending) {
            return this == NONE ? FORWARD : this;
        }
        return this == FORWARD ? NONE : REVERSE;
    }
}
