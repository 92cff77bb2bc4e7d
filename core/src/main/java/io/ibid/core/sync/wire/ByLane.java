package io.ibid.core.sync.wire;

import java.util.Arrays;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** What there is one of for each lane that was used, with room for no others: most sessions use one or two. Loop only. */
public final class ByLane<T> {
    private static final Object[] NONE = new Object[0];

    private @Nullable Object[] things = NONE;

    /** Null when the lane has none. */
    @SuppressWarnings("unchecked")
    public @Nullable T find(int lane) {
        return lane < things.length ? (T) things[lane] : null;
    }

    /** Made when the lane has none. */
    public T get(int lane, IntFunction<T> make) {
        T thing = find(lane);
        if (thing == null) {
            thing = make.apply(lane);
            things = Arrays.copyOf(things, Math.max(things.length, lane + 1));
            things[lane] = thing;
        }
        return thing;
    }

    boolean isEmpty() {
        return things.length == 0;
    }
}
