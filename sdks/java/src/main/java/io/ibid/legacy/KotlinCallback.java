package io.ibid.legacy;

import org.jspecify.annotations.Nullable;

/**
 * A lambda that was written for a Kotlin function type, and so returns a value, by convention {@code Unit.INSTANCE}.
 * The value is ignored. This library's listeners extend this interface, so that overload resolution picks the listener
 * for a lambda that fits both.
 */
@FunctionalInterface
public interface KotlinCallback<T> {

    /** Receives a value. */
    @Nullable
    Object invoke(T value) throws Exception;
}
