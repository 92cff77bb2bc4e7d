package io.ibid.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the files that a top-level class reads by computed paths, or through a program that it starts. When one of them
 * changes, {@code ./ibid test} repeats each test that uses the class.
 *
 * <p>A constant path needs no declaration, whether it starts at {@link Checkout#ROOT} or with {@code ../}. Without this
 * annotation, a computed path counts as all files that begin with its constant part, and the root as all files.
 */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.TYPE)
public @interface Reads {
    /**
     * Returns files and folders, relative to the root. A star stands for any characters. A path in the {@code target}
     * of a module stands for the build of that module.
     */
    String[] value();
}
