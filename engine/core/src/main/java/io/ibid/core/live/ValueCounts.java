package io.ibid.core.live;

import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.function.Comparison;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A sorted multiset of values. Values that are equal in the total order, such as 1 and 1.0, are counted apart, because
 * a result shows the integer only while a document has it.
 */
final class ValueCounts {
    /** The size of a tree node and of a small hash map. */
    private static final int OVERHEAD_BYTES = 176;

    private final TreeMap<Value, Map<Value, Long>> counts = new TreeMap<>(ValueOrder.TOTAL);
    private long bytes;

    /** @param sign 1 to add the value, and -1 to remove it */
    void add(Value value, int sign) {
        Map<Value, Long> variants = counts.computeIfAbsent(value, unused -> new LinkedHashMap<>(2));
        long before = variants.getOrDefault(value, 0L);
        long count = before + sign;
        if (before == 0 || count == 0) {
            bytes += (count == 0 ? -1 : 1) * (OVERHEAD_BYTES + Sizes.of(value));
        }
        if (count != 0) {
            variants.put(value, count);
        } else if (variants.size() > 1) {
            variants.remove(value);
        } else {
            counts.remove(value);
        }
    }

    boolean isEmpty() {
        return counts.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    /** Returns the least value as a query {@link #shown shows} it, or MISSING if there is none. */
    @Nullable
    Value least() {
        return isEmpty() ? Value.MISSING : shown(counts.firstEntry().getValue());
    }

    @Nullable
    Value greatest() {
        return isEmpty() ? Value.MISSING : shown(counts.lastEntry().getValue());
    }

    /** Returns the one to show of equal values, or null if the order of the rows decides, as for 0.0 and -0.0. */
    private static @Nullable Value shown(Map<Value, Long> variants) {
        Value shown = null;
        for (Value variant : variants.keySet()) {
            Value earlier = shown == null ? variant : shown;
            shown = Comparison.preferInteger(earlier, variant);
            if (!shown.equals(Comparison.preferInteger(variant, earlier))) {
                return null;
            }
        }
        return shown;
    }
}
