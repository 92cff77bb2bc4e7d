/**
 * Serves the reads of statements: by scan, by id, or through an index.
 *
 * <p>{@link io.ibid.core.store.read.Published} is a state that readers may hold.
 * {@link io.ibid.core.store.read.SnapshotSource} serves a statement from it, and {@code decision} overlays a
 * transaction's own writes. Other components implement {@link io.ibid.core.store.read.SystemCollection} to add a
 * collection to the {@code system:} namespace.
 */
@NullMarked
package io.ibid.core.store.read;

import org.jspecify.annotations.NullMarked;
