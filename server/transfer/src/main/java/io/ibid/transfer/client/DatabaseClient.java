package io.ibid.transfer.client;

import io.ibid.core.auth.Permissions;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldBlob;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Runs statements on a database, and reads and stores its attachments: all that an import or export needs. */
public interface DatabaseClient {
    /**
     * Runs one statement.
     *
     * @param arguments the values of the statement's {@code :name} parameters
     * @param cancellation stops the statement, even while its rows are read
     * @throws io.ibid.transfer.message.CommandFailure if a server rejects the request or cannot be reached
     * @throws io.ibid.core.error.IbidException if the statement fails
     */
    StatementResult execute(String statement, Value.Struct arguments, Cancellation cancellation);

    /** Runs one statement that cannot be cancelled. */
    default StatementResult execute(String statement, Value.Struct arguments) {
        return execute(statement, arguments, new Cancellation());
    }

    /**
     * Opens an attachment's blob, whose stream the caller closes. Returns null if the database does not have all of it.
     */
    @Nullable
    Content openAttachment(AttachmentId id);

    /** Returns what the database's schema declares for a collection, or null. */
    @Nullable
    FieldShape definitionOf(String collection);

    /** The bytes of an attachment. */
    record Content(long length, InputStream bytes) {}

    /**
     * Stores the rest of the stream as an attachment's blob.
     *
     * @return the blob, which the caller closes or withdraws; null over HTTP, where an upload cannot be withdrawn
     */
    @Nullable
    HeldBlob addAttachment(InputStream content);

    /** Returns why the database would reject an attachment of this length, or null if it would accept it. */
    default @Nullable String attachmentRejection(long length) {
        return null;
    }

    /** Returns whether the database is encrypted on this machine, so that temporary files must be encrypted too. */
    default boolean isEncrypted() {
        return false;
    }

    /** Returns the permissions to check before the first upload, if uploads cannot be withdrawn. */
    default Permissions uploaderPermissions() {
        return Permissions.ALL;
    }
}
