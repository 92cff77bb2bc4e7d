/**
 * Keeps what is read often in memory, in front of a storage whose reads are slow.
 *
 * <p>A {@link io.ibid.core.storage.cache.Page} knows all entries of a stretch of keys, so a scan goes from page to
 * page, and a lookup of an absent key ends there too. Pages never change; a write replaces those that it touches, and a
 * snapshot continues with the old ones. Imports only {@code error} and {@code storage}.
 */
@NullMarked
package io.ibid.core.storage.cache;

import org.jspecify.annotations.NullMarked;
