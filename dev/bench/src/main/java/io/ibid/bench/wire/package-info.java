/**
 * {@code ./ibid bench wire} and {@code mesh}, which measure the sync protocol's cost in bytes and time.
 */
@NullMarked
package io.ibid.bench.wire;

import org.jspecify.annotations.NullMarked;
