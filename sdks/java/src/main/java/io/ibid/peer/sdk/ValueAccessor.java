package io.ibid.peer.sdk;

import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * The way between a value and the API's class for it, which live in different packages. That class installs the door
 * when it is initialized, so that neither its constructor nor its content has to be public.
 */
public abstract class ValueAccessor {
    private static volatile @Nullable ValueAccessor installed;

    protected ValueAccessor() {}

    /** Called once, by the class that the door opens. */
    public static void install(ValueAccessor accessor) {
        installed = accessor;
    }

    /** The value in an object of the API, null for any other object. */
    static @Nullable Value contentOf(@Nullable Object object) {
        ValueAccessor accessor = installed;
        return accessor == null || object == null ? null : accessor.content(object);
    }

    /** The API's object for a value; only after its class was initialized. */
    public static Object wrapped(Value value) {
        ValueAccessor accessor = installed;
        if (accessor == null) {
            throw new AssertionError("the class of the API was not initialized");
        }
        return accessor.wrap(value);
    }

    protected abstract @Nullable Value content(Object object);

    protected abstract Object wrap(Value value);
}
