/**
 * Stores, transfers and deletes <i>blobs</i>, which are the data of attachments.
 *
 * <p>A document holds a token {id, len, metadata}. The id is a hash of the blob, so a blob is stored once, and the
 * sender of a chunk need not be trusted. Workers hash, read and write the bytes. The loop only passes them between a
 * link and a worker, a window of chunks at a time.
 *
 * <p>{@link io.ibid.core.attachment.Attachments} is the entry point, and connects three packages. Each uses only those
 * after it:
 *
 * <ol>
 * <li>{@code delivery} brings the blobs of this peer's writes to a server, with offers and receipts.
 * <li>{@code fetch} has the wire protocol. It fetches blobs from remote peers, and serves theirs.
 * <li>{@code store} hashes, reads, checks and deletes the blobs that are here.
 * </ol>
 */
@NullMarked
package io.ibid.core.attachment;

import org.jspecify.annotations.NullMarked;
