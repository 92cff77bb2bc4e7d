package io.ibid.core.sync.wire;

import io.ibid.core.threshold.SyncThreshold;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A dictionary of one direction: the first use of a value gives it the next number from 1, later uses say the number. When all
 * numbers are taken the oldest value loses its own. Both ends keep one, and as both see the same values in the same order, they agree.
 */
final class Ring<T> {
    private static final Object[] NOTHING = new Object[0];
    private static final int SIZE_MIN = 4;

    private final SyncThreshold size;
    /** Takes no memory while there is nothing in it, as in most of the time of most sessions. */
    private Map<T, Integer> numberByValue = Collections.emptyMap();

    private @Nullable Object[] values = NOTHING;
    private int used;
    private int next;

    Ring(SyncThreshold size) {
        this.size = size;
    }

    /** The value's number, or 0. For the writing end. */
    int numberOf(T value) {
        return numberByValue.getOrDefault(value, 0);
    }

    /** Takes the next number. At the writing end the value must have none yet. */
    int add(T value, boolean isWriting) {
        if (next == values.length && values.length < size.value()) {
            values = Arrays.copyOf(values, Math.min(size.intValue(), Math.max(SIZE_MIN, 2 * values.length)));
        }
        if (isWriting) {
            @SuppressWarnings("unchecked")
            T previous = (T) values[next];
            if (previous != null) {
                numberByValue.remove(previous);
            }
            if (numberByValue.isEmpty()) {
                numberByValue = new LinkedHashMap<>();
            }
            numberByValue.put(value, next + 1);
        }
        values[next] = value;
        int number = next + 1;
        used = Math.max(used, number);
        next = size.isReachedBy(number) ? 0 : number;
        return number;
    }

    /** The value of a number that the partner used. For the reading end. */
    T get(long number) {
        if (number < 1 || number > used) {
            throw new ProtocolException("a dictionary has no number " + Long.toUnsignedString(number));
        }
        @SuppressWarnings("unchecked")
        T value = (T) values[(int) number - 1];
        if (value == null) {
            throw new AssertionError("number " + number + " of a dictionary is empty");
        }
        return value;
    }
}
