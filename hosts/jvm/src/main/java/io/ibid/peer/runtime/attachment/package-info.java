/**
 * Attachments as the SDK sees them: taking in, fetching with progress, reading.
 *
 * <p>{@link io.ibid.peer.runtime.attachment.AttachmentStore} moves bytes between streams and the core, which decides
 * what is fetched from whom. Called by {@link io.ibid.peer.runtime.OpenDatabase}.
 */
@NullMarked
package io.ibid.peer.runtime.attachment;

import org.jspecify.annotations.NullMarked;
