/**
 * Decides what a commit will change.
 *
 * <p>{@link io.ibid.core.store.decision.Head} has the newest state and the clock. A
 * {@link io.ibid.core.store.decision.Transaction} collects the writes of statements, which may exceed memory, and reads
 * them back. {@link io.ibid.core.store.decision.UnitDecision} decides which received changes to accept,
 * {@link io.ibid.core.store.decision.Reaper} which data to purge, and {@link io.ibid.core.store.decision.IndexWork} the
 * next step of building an index.
 *
 * <p>Only the holder of the write lock calls this package. A decided change may still fail, so nothing here changes the
 * store.
 */
@NullMarked
package io.ibid.core.store.decision;

import org.jspecify.annotations.NullMarked;
