/**
 * The blobs that are here. {@code Upload} hashes and writes a new blob, {@code Inventory} finds one, {@code Blob} reads
 * it, and {@code Collector} deletes those that are no longer needed. This package knows no remote peers.
 */
@NullMarked
package io.ibid.core.attachment.store;

import org.jspecify.annotations.NullMarked;
