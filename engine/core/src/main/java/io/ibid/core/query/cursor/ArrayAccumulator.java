package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Comparison;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * ARRAY_AGG, which skips MISSING. The elements are sorted by its ORDER BY and then by their values, so the order of the
 * rows makes no difference. With DISTINCT, each value keeps the first of its positions.
 */
final class ArrayAccumulator implements Accumulator {
    private final List<Plan.SortKey> order;
    private final Scope scope;
    private final List<Element> elements = new ArrayList<>();

    /** The index of each value in {@link #elements}; null without DISTINCT. */
    private final @Nullable Map<Value, Integer> seen;

    private record Element(Value value, Value[] keys) {
        long bytes() {
            return Sizes.OBJECT + Sizes.of(value) + Sizes.of(keys);
        }
    }

    ArrayAccumulator(Plan.Aggregation aggregation, Scope scope) {
        this.order = aggregation.order();
        this.scope = scope;
        this.seen = aggregation.distinct() ? new TreeMap<>(ValueOrder.TOTAL) : null;
    }

    /** @param value the operand for the scope's current row, which also supplies the sort keys */
    @Override
    public void add(Value value) {
        if (Truth.isMissing(value)) {
            return;
        }
        Value[] keys = new Value[order.size()];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = order.get(i).key().evaluate(scope);
        }
        Integer index = seen == null ? null : seen.putIfAbsent(value, elements.size());
        if (index == null) {
            elements.add(new Element(value, keys));
            grow(elements.getLast().bytes() + (seen == null ? 0 : 2 * Sizes.OBJECT));
            return;
        }
        Element earlier = elements.get(index);
        Element merged = new Element(
                Comparison.preferInteger(earlier.value, value),
                compareKeys(keys, earlier.keys) < 0 ? keys : earlier.keys);
        elements.set(index, merged);
        grow(merged.bytes() - earlier.bytes());
    }

    private void grow(long bytes) {
        scope.memory().grow(bytes, "ARRAY_AGG", "narrow the WHERE clause or collect smaller values");
    }

    @Override
    public Value result() {
        elements.sort(this::compare);
        return elements.isEmpty()
                ? Value.MISSING
                : new Value.Array(elements.stream().map(Element::value).toList());
    }

    private int compare(Element a, Element b) {
        int byKeys = compareKeys(a.keys, b.keys);
        if (byKeys != 0) {
            return byKeys;
        }
        int byValue = ValueOrder.compare(a.value, b.value);
        // 1 and 1.0 tie in the sort order. Their encodings put the integer first.
        return byValue != 0 || a.value.equals(b.value)
                ? byValue
                : Arrays.compareUnsigned(Cbor.encode(a.value), Cbor.encode(b.value));
    }

    private int compareKeys(Value[] a, Value[] b) {
        for (int i = 0; i < a.length; i++) {
            int sign = DateOrder.compare(a[i], b[i]);
            if (sign != 0) {
                return order.get(i).descending() ? -sign : sign;
            }
        }
        return 0;
    }
}
