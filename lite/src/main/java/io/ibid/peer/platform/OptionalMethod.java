package io.ibid.peer.platform;

import java.lang.reflect.Method;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A public method that only some runtimes have, and that throws no checked exception. */
record OptionalMethod(Method method) {
    static @Nullable OptionalMethod find(String type, String name, Class<?>... parameters) {
        try {
            return new OptionalMethod(Class.forName(type).getMethod(name, parameters));
        } catch (ReflectiveOperationException absent) {
            return null;
        }
    }

    /** For a method that comes with one that was found. */
    static OptionalMethod require(String type, String name, Class<?>... parameters) {
        return Objects.requireNonNull(find(type, name, parameters), () -> type + " has no method " + name);
    }

    Object call(@Nullable Object receiver, Object... arguments) {
        try {
            return method.invoke(receiver, arguments);
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof RuntimeException thrown
                    ? thrown
                    : new IllegalStateException("calling " + method + " failed", e);
        }
    }
}
