/**
 * Brings each blob of a write to a server, although no peer has asked for it. A peer offers an undelivered blob, and
 * keeps it until a <i>receipt</i> confirms that the blob is durable there. {@code BlobDelivery} connects the parts.
 */
@NullMarked
package io.ibid.core.attachment.delivery;

import org.jspecify.annotations.NullMarked;
