/**
 * Comparative benchmarks. Every row alternates with a reference in the same process, and reports the median of the
 * per-round ratios.
 *
 * <p>The command line calls {@link io.ibid.bench.Bench}. A {@link io.ibid.bench.Benchmark} is one named row, or a few
 * with one per reference. {@link io.ibid.bench.Rounds} interleaves the rounds and computes the ratios. Nothing here may
 * be tuned to the benchmark's data.
 */
@NullMarked
package io.ibid.bench;

import org.jspecify.annotations.NullMarked;
