package io.ibid.peer.sdk;

import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * Converts between a value and the API's class for it, which are in different packages. That class installs the
 * accessor when it is initialized, so that neither its constructor nor its content has to be public.
 */
public abstract class ValueAccessor {
    private static volatile @Nullable ValueAccessor installed;

    protected ValueAccessor() {}

    /** Called once, by {@code DittoCborSerializable}. */
    public static void install(ValueAccessor accessor) {
        installed = accessor;
    }

    /** Returns the value in an object of the API, or null for any other object. */
    static @Nullable Value contentOf(@Nullable Object object) {
        ValueAccessor accessor = installed;
        return accessor == null || object == null ? null : accessor.content(object);
    }

    /** Returns whether the object is one of the API's values. */
    static boolean isValue(Object object) {
        ValueAccessor accessor = installed;
        return accessor != null && accessor.holds(object);
    }

    /** Wraps a value in the API's class, which must have been initialized. */
    public static Object wrapped(Value value) {
        ValueAccessor accessor = installed;
        if (accessor == null) {
            throw new AssertionError("the class of the API was not initialized");
        }
        return accessor.wrap(value);
    }

    protected abstract boolean holds(Object object);

    protected abstract @Nullable Value content(Object object);

    protected abstract Object wrap(Value value);
}
