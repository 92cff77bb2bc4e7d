package io.ibid.core.store;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import org.jspecify.annotations.Nullable;

/**
 * One piece of undelivered work: a row of {@code system:undelivered}.
 *
 * @param content the attachment, if the kind is {@link Kind#CONTENT}
 * @param isHidden whether statements cannot see the work
 * @param reason {@link #WAITING}, {@link #OTHER_USER}, {@link #CONTENT_TOO_BIG}, {@link #CONTENT_DAMAGED}, or the label
 *     of a remote peer's refusal
 * @param userId the login of its author; null if there was none
 */
public record Undelivered(
        Kind kind,
        DocumentKey document,
        @Nullable AttachmentId content,
        boolean isHidden,
        String reason,
        @Nullable String userId,
        long bytes) {
    /** Nothing is known that stands in its way. */
    public static final String WAITING = "waiting";

    /** Another user has left it on this device. */
    public static final String OTHER_USER = "otherUser";

    /** The server keeps no content of this size: it is a cluster without an object store. */
    public static final String CONTENT_TOO_BIG = "attachmentTooBig";

    /** The content's file on this device is altered, truncated or gone. */
    public static final String CONTENT_DAMAGED = "attachmentDamaged";

    /** What is to be delivered. */
    public enum Kind {
        CHANGE,
        DELETION,
        CONTENT
    }
}
