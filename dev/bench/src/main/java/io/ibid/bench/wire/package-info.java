/**
 * {@code ./ibid bench wire} and {@code mesh}, which measure the sync protocol's cost in bytes, time, disk and memory,
 * and compare it with its goals.
 */
@NullMarked
package io.ibid.bench.wire;

import org.jspecify.annotations.NullMarked;
