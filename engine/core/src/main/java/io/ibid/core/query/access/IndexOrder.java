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

/** The direction in which the entries of an index, or the documents by id, come in a requested order. */
enum IndexOrder {
    NONE,
    FORWARD,
    /** The index is read backwards. */
    REVERSE,
    /** The index is read backwards, but entries with equal keys are returned by ascending id. */
    STABLE_REVERSE;

    /**
     * The prefix of a requested order that an index provides.
     *
     * @param direction the direction in which the index is read; NONE if it does not matter or does not help
     * @param keys the number of requested keys by which the entries are sorted
     */
    record SortedPrefix(IndexOrder direction, int keys) {}

    boolean isReverse() {
        return this == REVERSE || this == STABLE_REVERSE;
    }

    /** Returns the direction in which the ids come in the requested order, or NONE. */
    static IndexOrder ofIds(List<RowRequirements.OrderKey> wanted) {
        SortedPrefix sortedPrefix = sortedPrefix(List.of(), 0, 0, wanted);
        return sortedPrefix.keys() < wanted.size()
                ? NONE
                : sortedPrefix.direction() == NONE ? FORWARD : sortedPrefix.direction();
    }

    /**
     * Returns how to read the spans of an index so that the entries come in the whole requested order, or null if they
     * cannot. If reading one span after the other does not give that order, the spans may be merged. The keys that have
     * one value within each span are then not part of the order.
     */
    static Plan.@Nullable EntryOrder of(IndexShape index, IndexSpans spans, List<RowRequirements.OrderKey> wanted) {
        int fixed = spans.fixedKeys();
        int last = QueryThreshold.MERGED_INDEX_SPANS.isExceededBy(spans.spans().size())
                ? fixed
                : Math.max(fixed, spans.constantKeys());
        for (int from = fixed; from <= last; from++) {
            SortedPrefix sortedPrefix = sortedPrefix(index.keys(), fixed, from, wanted);
            if (sortedPrefix.keys() == wanted.size()) {
                IndexOrder direction = sortedPrefix.direction();
                return new Plan.EntryOrder(
                        direction.isReverse(), direction == STABLE_REVERSE, from == fixed ? 0 : from);
            }
        }
        return null;
    }

    /**
     * Compares the keys of an index with a requested order. Entries with equal keys are ordered by id.
     *
     * @param fixedKeys the number of leading keys that have a single value, and so fit any order
     * @param from the number of the first key that the entries are sorted by
     */
    static SortedPrefix sortedPrefix(
            List<IndexShape.Key> keys, int fixedKeys, int from, List<RowRequirements.OrderKey> wanted) {
        Set<Path> settled = new TreeSet<>();
        keys.subList(0, fixedKeys).forEach(key -> settled.add(key.path()));
        IndexOrder order = NONE;
        int at = from;
        int sorted = 0;
        for (RowRequirements.OrderKey next : wanted) {
            if (!settled.contains(next.path())) {
                if (at == keys.size()) {
                    IndexOrder whole = next.path().equals(Term.ID) ? order.withIds(next.descending()) : NONE;
                    return whole == NONE ? new SortedPrefix(order, sorted) : new SortedPrefix(whole, wanted.size());
                }
                IndexShape.Key key = keys.get(at);
                IndexOrder direction = next.descending() == key.descending() ? FORWARD : STABLE_REVERSE;
                if (!next.path().equals(key.path()) || (order != NONE && order != direction)) {
                    break;
                }
                order = direction;
                if (key.path().equals(Term.ID)) {
                    return new SortedPrefix(order, wanted.size()); // ids are unique
                }
                settled.add(key.path());
                at++;
            }
            sorted++;
        }
        return new SortedPrefix(order, sorted);
    }

    /** Returns this direction extended by an order of the ids, or NONE if an index cannot provide both. */
    private IndexOrder withIds(boolean descending) {
        if (!descending) {
            return this == NONE ? FORWARD : this;
        }
        return this == FORWARD ? NONE : REVERSE;
    }
}
