package io.ibid.core.sync.wire;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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

    public void remove(int lane) {
        if (lane < things.length) {
            things[lane] = null;
        }
    }

    /** Those of this lane and all later ones, in their order. */
    public List<T> from(int first) {
        List<T> found = new ArrayList<>(things.length);
        for (int lane = first; lane < things.length; lane++) {
            T thing = find(lane);
            if (thing != null) {
                found.add(thing);
            }
        }
        return found;
    }

    /** Whether no lane was ever used. */
    boolean isEmpty() {
        return things.length == 0;
    }
}
