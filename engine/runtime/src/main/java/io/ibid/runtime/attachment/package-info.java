/**
 * Attachments as the SDKs see them. {@link io.ibid.runtime.attachment.AttachmentDriver} adds, finds and fetches them
 * for every host. The core decides which remote peer sends a blob, and when it is deleted.
 */
@NullMarked
package io.ibid.runtime.attachment;

import org.jspecify.annotations.NullMarked;
