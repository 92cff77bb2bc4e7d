/**
 * Finds what a span of archived commits has done to each document, so that an undo can take it back.
 *
 * <p>A {@link io.ibid.core.store.undo.SpanScan} steps through the commits, and collects a
 * {@link io.ibid.core.crdt.Mistake} for each document in a {@link io.ibid.core.store.undo.MistakeTable}.
 * {@link io.ibid.core.store.decision.UndoDecision} turns these into writes.
 */
@NullMarked
package io.ibid.core.store.undo;

import org.jspecify.annotations.NullMarked;
