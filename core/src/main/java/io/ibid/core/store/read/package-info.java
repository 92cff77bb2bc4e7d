/**
 * What statements see of a store: rows by scan, by id, through an index.
 *
 * <p>{@link io.ibid.core.store.read.Published} is a state that readers may hold on to;
 * {@link io.ibid.core.store.read.SnapshotSource} answers a statement from it, and {@code decision} puts what a
 * transaction has written in between. {@link io.ibid.core.store.read.SystemCollection} is for who has something to tell
 * in the {@code system:} namespace.
 */
@NullMarked
package io.ibid.core.store.read;

import org.jspecify.annotations.NullMarked;
