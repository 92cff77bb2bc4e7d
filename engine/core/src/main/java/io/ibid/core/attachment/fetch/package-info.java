/**
 * Transfers blobs between peers on demand. {@code AttachmentPeer} routes the messages of one link. {@code Fetches} has
 * a {@code Fetch} for each missing blob, {@code AttachmentSender} serves chunks, and {@code Sharing} decides which
 * remote peer may have a blob.
 */
@NullMarked
package io.ibid.core.attachment.fetch;

import org.jspecify.annotations.NullMarked;
