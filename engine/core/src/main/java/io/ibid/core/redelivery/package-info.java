/**
 * Makes up for a server that has lost what it had acknowledged, through a restore, a rollback or a salvage. Sync sends
 * it the stored documents again by itself, so this package is about the evicted ones: docs/reference/delivery.md, "When
 * a server loses delivered changes".
 *
 * <p>{@link io.ibid.core.redelivery.Redelivery} is the entry point. {@link io.ibid.core.redelivery.Trimming} bounds
 * what a store keeps for that case. {@code LossInquiry} and {@code LossResponder} are the two ends of the side channel
 * that finds the losses of which no copy is left.
 */
@NullMarked
package io.ibid.core.redelivery;

import org.jspecify.annotations.NullMarked;
