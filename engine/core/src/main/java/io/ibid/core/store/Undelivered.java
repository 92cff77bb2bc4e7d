package io.ibid.core.store;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import org.jspecify.annotations.Nullable;

/**
 * One piece of undelivered work: a row of {@code system:undelivered}.
 *
 * @param blob the attachment, if the kind is {@link Kind#CONTENT}
 * @param isHidden whether statements cannot see the work
 * @param reason {@link #WAITING}, {@link #OTHER_USER}, {@link #BLOB_TOO_BIG}, {@link #BLOB_DAMAGED}, or the label
 *     of a remote peer's refusal
 * @param userId the login of its author; null if there was none, or if the work is carried
 * @param writtenAtMs the wall time of its last change, by the clock of its author
 * @param isCarried whether the work is an evicted document with changes of other devices
 */
public record Undelivered(
        Kind kind,
        DocumentKey document,
        @Nullable AttachmentId blob,
        boolean isHidden,
        String reason,
        @Nullable String userId,
        long bytes,
        long writtenAtMs,
        boolean isCarried) {
    /** No known obstacle keeps the work from being delivered. */
    public static final String WAITING = "waiting";

    /** Another user has left the work on this device. */
    public static final String OTHER_USER = "otherUser";

    /** The server stores no blob of this size, because it is a cluster without an object store. */
    public static final String BLOB_TOO_BIG = "attachmentTooBig";

    /** The blob's file on this device is altered, truncated or missing. */
    public static final String BLOB_DAMAGED = "attachmentDamaged";

    /** The kind of work: a write of a document, a deletion, or an attachment's blob. The names appear in the rows. */
    public enum Kind {
        CHANGE,
        DELETION,
        CONTENT
    }
}
