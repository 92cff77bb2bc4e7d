/**
 * Deciding what a commit will change.
 *
 * <p>{@link io.ibid.core.store.decision.Head} is the newest state and the clock. A
 * {@link io.ibid.core.store.decision.Transaction} decides on what statements write and reads with its own writes, which
 * may be more than memory holds; {@link io.ibid.core.store.decision.UnitDecision} on what a remote peer has sent,
 * {@link io.ibid.core.store.decision.Reaper} on what is old enough to be forgotten,
 * {@link io.ibid.core.store.decision.IndexWork} on the next step of building an index.
 *
 * <p>Called by the holder of the write lock only. Whatever is decided may still come to nothing, so nothing here
 * changes the store.
 */
@NullMarked
package io.ibid.core.store.decision;

import org.jspecify.annotations.NullMarked;
