package io.ibid.core.query.expression;

import io.ibid.core.query.function.Truth;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * The list of an IN, prepared for lookups. A long list is sorted, so that thousands of elements stay cheap for each
 * row.
 */
final class SearchedList {

    private final Value[] elements;
    private final boolean open;

    private SearchedList(Value[] elements, boolean open) {
        this.elements = elements;
        this.open = open;
    }

    static SearchedList of(List<Value> list) {
        Value[] present = new Value[list.size()];
        int size = 0;
        for (Value element : list) {
            if (!Truth.isAbsent(element)) {
                present[size++] = element;
            }
        }
        Value[] elements = Arrays.copyOf(present, size);
        if (QueryThreshold.LINEAR_IN_LIST_ELEMENTS.isExceededBy(size)) {
            Arrays.sort(elements, ValueOrder.TOTAL);
        }
        return new SearchedList(elements, size < list.size());
    }

    /** Evaluates {@code x IN list} without preparation, for a list that is searched only once. */
    static Value search(Value x, List<Value> list) {
        boolean open = false;
        for (Value element : list) {
            if (ValueOrder.compare(x, element) == 0) {
                return Value.TRUE;
            }
            open |= Truth.isAbsent(element);
        }
        return open ? Value.NULL : Value.FALSE;
    }

    /** Evaluates {@code x IN (SELECT ...)} on the sorted values. As in SQL, not even NULL is in an empty result. */
    static Value searchSorted(Value x, List<Value> sorted) {
        if (sorted.isEmpty()) {
            return Value.FALSE;
        }
        if (Truth.isAbsent(x)) {
            return x;
        }
        if (Collections.binarySearch(sorted, x, ValueOrder.TOTAL) >= 0) {
            return Value.TRUE;
        }
        return Truth.isAbsent(sorted.getLast()) ? Value.NULL : Value.FALSE;
    }

    /** Evaluates {@code x IN list}. */
    Value contains(Value x) {
        if (Truth.isAbsent(x)) {
            return x;
        }
        if (QueryThreshold.LINEAR_IN_LIST_ELEMENTS.isExceededBy(elements.length)) {
            if (Arrays.binarySearch(elements, x, ValueOrder.TOTAL) >= 0) {
                return Value.TRUE;
            }
        } else {
            for (Value element : elements) {
                if (ValueOrder.compare(x, element) == 0) {
                    return Value.TRUE;
                }
            }
        }
        return open ? Value.NULL : Value.FALSE;
    }
}
