package io.ibid.core.error;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a step that must not be lost. After an {@link OutOfMemoryError}, the method calls {@link HeapWait#after} and
 * starts again. It must need little memory, and be idempotent or have no effect if it throws. The caller evaluates the
 * arguments, so they must need no memory.
 *
 * <p>{@code dev/backport} writes the loop, so only the modules that it rewrites may use this annotation.
 */
@Target(ElementType.METHOD)
public @interface RetriedOnFullHeap {}
