package io.ibid.core.list;

import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The place of an element: integers that are compared one by one, where a prefix comes first. Immutable. */
public final class ListPosition implements Comparable<ListPosition> {

    /** The distance from a neighbour, which leaves room for ten halvings. */
    static final long STEP = 1024;

    /** The greatest number that JavaScript reads exactly. The bound also keeps differences from overflowing. */
    private static final long NUMBER_MAX = (1L << 53) - 1;

    private final long[] numbers;

    ListPosition(long... numbers) {
        this.numbers = numbers;
    }

    /** Returns null unless the value is an array of one or more integers within the bound. */
    static @Nullable ListPosition read(View stored) {
        long[] numbers = stored.integers();
        return numbers != null && numbers.length > 0 && areInRange(numbers) ? new ListPosition(numbers) : null;
    }

    private static boolean areInRange(long[] numbers) {
        for (long number : numbers) {
            if (number > NUMBER_MAX || number < -NUMBER_MAX) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns a position that lies between two different ones, and still does when it is {@link #extended}.
     *
     * @param lower null at the beginning of the list
     * @param upper null at its end
     * @param tag the last number, which separates concurrent writes into the same gap
     */
    static ListPosition between(@Nullable ListPosition lower, @Nullable ListPosition upper, int tag) {
        long[] low = lower == null ? new long[0] : lower.numbers;
        if (upper == null) {
            return after(low, 0, tag);
        }
        long[] high = upper.numbers;
        int common = commonPrefix(low, high);
        if (common == low.length) {
            return branch(low, common, high[common] - STEP, tag);
        }
        long gap = high[common] - low[common];
        return gap == 1 ? after(low, common + 1, tag) : branch(low, common, low[common] + Math.min(STEP, gap / 2), tag);
    }

    private static ListPosition after(long[] low, int prefix, int tag) {
        return branch(low, prefix, prefix < low.length ? low[prefix] + STEP : 0, tag);
    }

    private static ListPosition branch(long[] low, int prefix, long number, int tag) {
        long[] numbers = Arrays.copyOf(low, prefix + 2);
        numbers[prefix] = number;
        numbers[prefix + 1] = tag;
        return new ListPosition(numbers);
    }

    private static int commonPrefix(long[] a, long[] b) {
        int length = 0;
        while (length < a.length && length < b.length && a[length] == b[length]) {
            length++;
        }
        return length;
    }

    /** Returns this position with one more number. */
    ListPosition extended(int counter) {
        long[] longer = Arrays.copyOf(numbers, numbers.length + 1);
        longer[numbers.length] = counter;
        return new ListPosition(longer);
    }

    /** Returns whether this position may be written. Otherwise the list must be renumbered. */
    boolean isWithinLimits() {
        return !StoreThreshold.LIST_POSITION_NUMBERS.isExceededBy(numbers.length) && areInRange(numbers);
    }

    public Value toValue() {
        List<Value> values = new ArrayList<>(numbers.length);
        for (long number : numbers) {
            values.add(Value.of(number));
        }
        return new Value.Array(values);
    }

    @Override
    public int compareTo(ListPosition other) {
        int common = commonPrefix(numbers, other.numbers);
        return common < numbers.length && common < other.numbers.length
                ? Long.compare(numbers[common], other.numbers[common])
                : Integer.compare(numbers.length, other.numbers.length);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ListPosition that && compareTo(that) == 0;
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(numbers);
    }

    @Override
    public String toString() {
        return Arrays.toString(numbers);
    }
}
