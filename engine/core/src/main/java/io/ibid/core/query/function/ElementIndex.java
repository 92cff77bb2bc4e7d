package io.ibid.core.query.function;

import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the elements of an array by the total order: in a long array by a sorted map. Immutable. */
public final class ElementIndex {
    private final List<Value> elements;

    /** The first position of each value; null for a short array. */
    private final @Nullable TreeMap<Value, Integer> positions;

    public ElementIndex(List<Value> elements) {
        this.elements = elements;
        this.positions = QueryThreshold.LINEAR_IN_LIST_ELEMENTS.isExceededBy(elements.size()) ? map(elements) : null;
    }

    private static TreeMap<Value, Integer> map(List<Value> elements) {
        TreeMap<Value, Integer> positions = new TreeMap<>(ValueOrder.TOTAL);
        for (int i = elements.size() - 1; i >= 0; i--) {
            positions.put(elements.get(i), i);
        }
        return positions;
    }

    /** Returns the first position of a value, or -1, for an array that is searched only once. */
    static int scan(List<Value> elements, Value value) {
        for (int i = 0; i < elements.size(); i++) {
            if (Comparison.same(elements.get(i), value)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the first position of a value, or -1. */
    int positionOf(Value value) {
        return positions == null ? scan(elements, value) : positions.getOrDefault(value, -1);
    }

    boolean contains(Value value) {
        return positionOf(value) >= 0;
    }

    /** Returns the elements in any order. Those of a long array are distinct. */
    Collection<Value> values() {
        return positions == null ? elements : positions.keySet();
    }
}
