package io.ibid.kotlin

import io.ibid.kotlin.serialization.DittoCborSerializable

/**
 * A row of `system:undelivered`: one author's undelivered work on one document.
 *
 * @property kind `change`, `deletion`, or `content` for the attachment that [attachmentId] names
 * @property reason `waiting` needs only a connection. Any other, such as `permissionDenied` or `otherUser`, needs a person
 * @property isHidden whether an eviction or a login has removed the document from queries
 */
data class DittoUndelivered(
    val collection: String,
    val documentId: DittoCborSerializable,
    val kind: String,
    val reason: String,
    val isHidden: Boolean,
    val userId: String?,
    val attachmentId: String?,
    val bytes: Long,
) {
    internal constructor(row: DittoCborSerializable) : this(
        collection = row["collection"].string,
        documentId = row["document_id"],
        kind = row["kind"].string,
        reason = row["reason"].string,
        isHidden = row["state"].string == "hidden",
        userId = row["user_id"].nullableString,
        attachmentId = row["attachment_id"].nullableString,
        bytes = row["bytes"].long,
    )
}
