/**
 * Tests of the installed product: the archives of {@code ./ibid package}, and the libraries of {@code ./ibid install}.
 */
@NullMarked
package io.ibid.distribution;

import org.jspecify.annotations.NullMarked;
