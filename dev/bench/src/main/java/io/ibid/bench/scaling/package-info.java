/**
 * {@code ./ibid bench scaling}, which times every feature at two sizes to find work that grows faster than its job.
 * {@link io.ibid.bench.scaling.ScalingBenchmark} runs the lists {@code StatementFeatures}, {@code FunctionFeatures},
 * {@code CommandFeatures} and {@code SyncFeatures}.
 */
@NullMarked
package io.ibid.bench.scaling;

import org.jspecify.annotations.NullMarked;
