/**
 * How a document stands in the store, byte by byte, and under which key.
 *
 * <p>A {@link io.ibid.core.store.record.Record} is the value that readers are shown, in the binary form, and behind it
 * the causal part. {@link io.ibid.core.store.record.RecordWriter} writes it; where the value says it already, the
 * causal part leaves it out. Actors, stores and collections are numbers there, which
 * {@link io.ibid.core.store.record.Names} gives out. {@link io.ibid.core.store.record.Keys} is the whole key space.
 *
 * <p>Everything else in {@code store} builds on this; it calls the CRDT kernel and no other subpackage.
 */
@NullMarked
package io.ibid.core.store.record;

import org.jspecify.annotations.NullMarked;
