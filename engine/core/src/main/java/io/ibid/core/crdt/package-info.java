/**
 * The replicated document: how it is edited, exchanged, merged and read, and the clock that orders its events. All of
 * this is pure functions of state, without I/O (docs/internals/crdt.md).
 *
 * <p>Start with {@link io.ibid.core.crdt.Document}. A local event is an {@link io.ibid.core.crdt.Edit}, replicas
 * exchange a {@link io.ibid.core.crdt.Delta}, and readers see a {@link io.ibid.core.crdt.Reading}. The invariants are:
 *
 * <ul>
 * <li>Replicas with equal version vectors have equal live cells.
 * <li>Merging is idempotent, commutative and associative, and never fails on a delta that has passed
 *     {@link io.ibid.core.crdt.Delta#requireValid}.
 * <li>An actor never issues a dot twice, and never writes a document from which it has discarded its own events
 *     ({@link io.ibid.core.crdt.Author}).
 * </ul>
 *
 * <p>Used by {@code store}, {@code sync} and the packages above them; imports only {@code value}, {@code error} and
 * {@code threshold}.
 */
@NullMarked
package io.ibid.core.crdt;

import org.jspecify.annotations.NullMarked;
