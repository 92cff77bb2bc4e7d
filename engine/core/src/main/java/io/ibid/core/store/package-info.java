/**
 * Stores documents, and provides the only way to change them.
 *
 * <p>Every change of state is first decided and then applied. A {@link io.ibid.core.store.decision.Decision} reads the
 * head, the clock, and a statement or a remote peer's unit, and returns a {@link io.ibid.core.store.change.Change}.
 * Applying is a pure function of the change, the commit id and the previous state, and yields one batch.
 * {@link io.ibid.core.store.Store#write} applies a change, and returns a {@link io.ibid.core.store.Commit} with the
 * snapshots before and after it. Only the holder of the write lock sees the commit until it is durable and
 * {@link io.ibid.core.store.Store#publish} is called.
 *
 * <p>One key space holds everything (docs/internals/storage.md): the documents, the change index with one entry for
 * each document, tombstone expiry, eviction stubs, resume tokens, acknowledgements, the commit chain and the metadata.
 * A batch is atomic, so a resume token can never be newer than its data.
 *
 * <p>Each subpackage uses only those below it in this list:
 *
 * <ul>
 * <li>{@code check} verifies that the tables agree with each other, and rebuilds them.
 * <li>{@code undo} finds what a span of archived commits has changed.
 * <li>{@code decision} decides a write.
 * <li>{@code change} applies it.
 * <li>{@code read} serves the reads of statements.
 * <li>{@code hidden} keeps the copies of evicted documents.
 * <li>{@code image} reads the state after one batch, table by table.
 * <li>{@code record} encodes a document and its key.
 * </ul>
 *
 * <p>Used by {@code sync}, {@code live}, {@code attachment} and {@code database}; imports {@code index}, {@code query},
 * {@code crdt}, {@code storage}, {@code env} and {@code value}.
 */
@NullMarked
package io.ibid.core.store;

import org.jspecify.annotations.NullMarked;
