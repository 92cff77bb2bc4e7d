/** The programs in {@code examples/}, run as their pages say. */
@NullMarked
package io.ibid.acceptance.examples;

import org.jspecify.annotations.NullMarked;
