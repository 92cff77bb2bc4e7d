/**
 * The sizes, counts and times at which Ibid takes another code path or rejects something.
 *
 * <p>A fault beyond a threshold stays hidden as long as no test crosses it, and few tests can afford 100,000 documents
 * or a day of waiting. So code does not compare against constants. It consults a
 * {@link io.ibid.core.threshold.Threshold}, which a test can shrink with a {@link io.ibid.core.threshold.Tuning}, and
 * which reports each comparison to a {@link io.ibid.core.threshold.ThresholdCoverage}. Each enum lists the thresholds
 * of one area. It, or each {@link io.ibid.core.threshold.ThresholdGroup} in it, has a test that fails when one side of
 * a threshold is never reached. The enums that the core does not use are in the modules of their users.
 *
 * <p>A tuning also carries the {@link io.ibid.core.threshold.Ablation}, by which a test removes one rule of the design.
 *
 * <p>Production code never installs a tuning. The reasons for this design are in docs/internals/decisions/build.md.
 */
@NullMarked
package io.ibid.core.threshold;

import org.jspecify.annotations.NullMarked;
