/**
 * The byte formats of stored documents and of their keys.
 *
 * <p>A {@link io.ibid.core.store.record.Record} holds the value that readers see, in the binary encoding, followed by
 * the causal metadata. {@link io.ibid.core.store.record.RecordWriter} writes it, and omits the metadata that the value
 * already implies. Actors, stores and collections are stored as numbers, which {@link io.ibid.core.store.record.Names}
 * assigns. {@link io.ibid.core.store.record.Keys} defines the whole key space.
 *
 * <p>All other subpackages of {@code store} build on this one. It uses the package {@code crdt}, and no other
 * subpackage.
 */
@NullMarked
package io.ibid.core.store.record;

import org.jspecify.annotations.NullMarked;
