package io.ibid.core.sync.wire;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A map from lane number to value. It grows only to the highest lane in use, since most sessions use one or two. Loop
 * only.
 */
public final class ByLane<T> {
    private static final Object[] NONE = new Object[0];

    private @Nullable Object[] values = NONE;

    /** Returns null if the lane has no value. */
    @SuppressWarnings("unchecked")
    public @Nullable T find(int lane) {
        return lane < values.length ? (T) values[lane] : null;
    }

    /** Creates the value if the lane has none. */
    public T get(int lane, IntFunction<T> create) {
        T value = find(lane);
        if (value == null) {
            value = create.apply(lane);
            values = Arrays.copyOf(values, Math.max(values.length, lane + 1));
            values[lane] = value;
        }
        return value;
    }

    public void remove(int lane) {
        if (lane < values.length) {
            values[lane] = null;
        }
    }

    /** Returns the values of this lane and all higher ones, in order. */
    public List<T> from(int first) {
        List<T> found = new ArrayList<>(values.length);
        for (int lane = first; lane < values.length; lane++) {
            T value = find(lane);
            if (value != null) {
                found.add(value);
            }
        }
        return found;
    }

    /** Returns whether no lane was ever used. */
    boolean isEmpty() {
        return values.length == 0;
    }
}
