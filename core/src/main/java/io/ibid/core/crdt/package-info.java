/**
 * The document kernel: what a replicated document is, how it is edited, exchanged, joined and read, and the clock that
 * orders its events. Pure functions of state, no I/O (docs/internals/crdt.md).
 *
 * <p>Start with {@link io.ibid.core.crdt.Document}. A local event is an {@link io.ibid.core.crdt.Edit}, what travels is
 * a {@link io.ibid.core.crdt.Delta}, what readers see is a {@link io.ibid.core.crdt.Reading}. Invariants: replicas with
 * equal version vectors have equal live cells; merging is idempotent, commutative and associative, and never fails on a
 * delta that {@link io.ibid.core.crdt.Delta#requireValid} has passed; an actor never issues a dot twice and never
 * writes a document of which it has forgotten events ({@link io.ibid.core.crdt.Author}).
 *
 * <p>Used by store, sync and whoever builds on them; imports {@code value}, {@code error} and {@code threshold} only.
 */
@NullMarked
package io.ibid.core.crdt;

import org.jspecify.annotations.NullMarked;
