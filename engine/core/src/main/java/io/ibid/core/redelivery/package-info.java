/**
 * Repairs the loss when a server no longer has changes that it had acknowledged, after a restore, a rollback or a
 * salvage. Sync sends the stored documents again by itself, so this package covers only the evicted ones. See
 * docs/reference/delivery.md, "When a server loses delivered changes".
 *
 * <p>{@link io.ibid.core.redelivery.Redelivery} is the entry point. {@link io.ibid.core.redelivery.Trimming} bounds the
 * copies that a store keeps for that case. {@code LossInquiry} and {@code LossResponder} are the two ends of the side
 * channel that finds the lost changes of which no copy is left.
 */
@NullMarked
package io.ibid.core.redelivery;

import org.jspecify.annotations.NullMarked;
