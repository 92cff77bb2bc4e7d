/**
 * Documents at rest, and the one way to change them.
 *
 * <p>Every change of state is first decided and then applied. {@link io.ibid.core.store.decision.Decision} reads the
 * head, the clock and the statement or the remote peer's unit and gives a {@link io.ibid.core.store.change.Change};
 * applying is a pure function of the change, the commit id and the state before, and gives one batch.
 * {@link io.ibid.core.store.Store#write} does the second half and hands out a {@link io.ibid.core.store.Commit} with
 * the snapshots before and after; nobody but the holder of the write lock sees it until
 * {@link io.ibid.core.store.Store#publish} is called, once it is durable.
 *
 * <p>One key space holds everything (docs/internals/storage.md): documents, the change index in which each document
 * stands once, tombstone expiry, eviction stubs, resume tokens, acknowledgements, the commit chain and the metadata.
 * One batch is one truth: a token can never be newer than its data.
 *
 * <p>The subpackages: {@code decision} and {@code change} are the two halves of a write, {@code read} is what
 * statements see, {@code image} is the state behind one batch, table by table, {@code record} is how a document and its
 * key are written, {@code check} holds all of it against itself. Each uses only those further down: check, decision,
 * change, read, image, record.
 *
 * <p>Used by {@code sync}, {@code live}, {@code attachment} and {@code database}; imports {@code index}, {@code query},
 * {@code crdt}, {@code storage}, {@code env}, {@code value}.
 */
@NullMarked
package io.ibid.core.store;

import org.jspecify.annotations.NullMarked;
