/**
 * Stands in for the parts of Java 21's library that JDK 17 or Android's API 26 lacks. Sources name the replacements of
 * missing types, such as {@link io.ibid.core.platform.Hex}. They call missing methods as usual, and the build redirects
 * each call to the method of the same name in a class {@code …Backports}, with the receiver as its first argument. See
 * docs/internals/decisions/portability.md.
 */
@NullMarked
package io.ibid.core.platform;

import org.jspecify.annotations.NullMarked;
