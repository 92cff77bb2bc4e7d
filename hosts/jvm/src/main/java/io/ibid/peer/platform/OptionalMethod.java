package io.ibid.peer.platform;

import java.lang.reflect.Method;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A public method that only some runtimes have, and that throws no checked exception. */
record OptionalMethod(Method method) {
    static @Nullable OptionalMethod find(String type, String name, Class<?>... parameters) {
        return find(OptionalMethod.class.getClassLoader(), type, name, parameters);
    }

    private static @Nullable OptionalMethod find(ClassLoader loader, String type, String name, Class<?>... parameters) {
        try {
            return new OptionalMethod(Class.forName(type, true, loader).getMethod(name, parameters));
        } catch (ReflectiveOperationException absent) {
            return null;
        }
    }

    /**
     * Calls a setter of the class {@code Conscrypt}, if the socket or engine comes from a Conscrypt that is not the
     * system's and that has the setter. Such a provider, which an app or Google Play installs, may ignore the newer
     * fields of {@code SSLParameters}.
     */
    static <T> void callConscryptSetter(String setter, Class<T> type, T connection, String[] values) {
        String name = connection.getClass().getName();
        String prefix = name.substring(0, name.lastIndexOf('.') + 1);
        if (!prefix.endsWith("org.conscrypt.") || prefix.startsWith("com.android.")) {
            return;
        }
        OptionalMethod method =
                find(connection.getClass().getClassLoader(), prefix + "Conscrypt", setter, type, String[].class);
        if (method != null) {
            method.call(null, connection, values);
        }
    }

    /** Returns a method that must exist, because a related method was found. */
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
