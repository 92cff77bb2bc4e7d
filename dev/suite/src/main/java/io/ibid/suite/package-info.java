/**
 * {@code ./ibid test}: chooses the tests that must run, runs them in several Mavens, and records what has passed.
 *
 * <p>The launcher compiles this package with javac alone, so no other file of it may use a library.
 */
@NullMarked
package io.ibid.suite;

import org.jspecify.annotations.NullMarked;
