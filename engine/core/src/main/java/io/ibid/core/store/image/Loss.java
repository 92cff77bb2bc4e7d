package io.ibid.core.store.image;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import org.jspecify.annotations.Nullable;

/**
 * Data that this peer has lost, or knows that a remote peer has lost: a row of {@code system:losses}.
 *
 * @param reason a stable code, such as {@link #DAMAGED}. docs/reference/system-collections.md lists the codes
 * @param detail one sentence or clause for people
 * @param document null if the loss concerns no single document, or if that is unknown
 * @param blob the attachment, if its blob was lost
 * @param wasUndelivered whether the loss includes work that no remote peer had; null if that is unknown
 * @param userId the login of that work's author; null stands for the present user
 */
public record Loss(
        String reason,
        String detail,
        @Nullable DocumentKey document,
        @Nullable AttachmentId blob,
        @Nullable Boolean wasUndelivered,
        @Nullable String userId) {

    /** A file of this peer was damaged or missing. */
    public static final String DAMAGED = "damaged";

    /** A server has lost changes that it had acknowledged, and the device has no copy left. */
    public static final String SERVER_ROLLBACK = "serverRollback";

    /** A peer was rolled back or copied, and its two histories could not be distinguished. */
    public static final String ROLLBACK = "rollback";

    /** A device has dropped changes of other devices that no server had confirmed. */
    public static final String CARRIED_OVERFLOW = "carriedOverflow";

    /** The server has undone a change by which a user gave himself rights. */
    public static final String SELF_GRANT = "selfGrant";

    public static final Loss FORKED_DOCUMENT = new Loss(
            ROLLBACK,
            "A peer was rolled back or copied, and both of its histories have written this document. Their"
                    + " fields were merged, but increments of a counter may be missing.");

    /** The reason of the row that counts the losses which did not fit into the list. */
    public static final String OMITTED = "omitted";

    public Loss(String reason, String detail) {
        this(reason, detail, null, null, null, null);
    }

    public Loss withDocument(DocumentKey lost) {
        return new Loss(reason, detail, lost, blob, wasUndelivered, userId);
    }

    public Loss withBlob(AttachmentId lost) {
        return new Loss(reason, detail, document, lost, wasUndelivered, userId);
    }

    public Loss withUndelivered(@Nullable Boolean undelivered) {
        return new Loss(reason, detail, document, blob, undelivered, userId);
    }

    public Loss withUser(@Nullable String author) {
        return new Loss(reason, detail, document, blob, wasUndelivered, author);
    }
}
