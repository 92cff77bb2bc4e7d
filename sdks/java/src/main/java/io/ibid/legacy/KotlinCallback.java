package io.ibid.legacy;

import org.jspecify.annotations.Nullable;

/**
 * A lambda that was written for a Kotlin function type: it has to return something, by custom {@code Unit.INSTANCE},
 * which nobody looks at. Listeners of this library extend it, so that a lambda which fits both is one of them.
 */
@FunctionalInterface
public interface KotlinCallback<T> {

    /** Hears of something. */
    @Nullable
    Object invoke(T value) throws Exception;
}
