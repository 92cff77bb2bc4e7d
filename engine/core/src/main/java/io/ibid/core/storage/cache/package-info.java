/**
 * A read cache in front of a storage whose reads are slow.
 *
 * <p>A {@link io.ibid.core.storage.cache.Page} has all entries of a range of keys, so it serves scans, and also lookups
 * of absent keys. Pages never change: a write replaces those that it touches, and a snapshot keeps the old ones.
 * Imports only {@code error}, {@code memory}, {@code threshold} and {@code storage}.
 */
@NullMarked
package io.ibid.core.storage.cache;

import org.jspecify.annotations.NullMarked;
