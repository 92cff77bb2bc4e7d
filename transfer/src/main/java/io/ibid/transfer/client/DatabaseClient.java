package io.ibid.transfer.client;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldContent;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Runs statements on a database, and reads and stores its attachments: all that an import or export needs. */
public interface DatabaseClient {
    /**
     * Runs one statement.
     *
     * @param arguments what the statement names with a colon
     * @param cancellation stops the statement, also while its rows are read
     * @throws io.ibid.transfer.message.CommandFailure when the other side refuses or cannot be reached
     * @throws io.ibid.core.error.IbidException when the statement fails
     */
    Answer execute(String statement, Value.Struct arguments, Cancellation cancellation);

    /** Runs one statement that nobody will stop. */
    default Answer execute(String statement, Value.Struct arguments) {
        return execute(statement, arguments, new Cancellation());
    }

    /** The content of an attachment, whose stream the caller closes; null when the database does not have all of it. */
    @Nullable
    Content openAttachment(AttachmentId id);

    /** The bytes of an attachment. */
    record Content(long length, InputStream bytes) {}

    /**
     * Stores the rest of the stream as the content of an attachment.
     *
     * @return what the caller closes or withdraws; null over HTTP, where an upload cannot be withdrawn
     */
    @Nullable
    HeldContent addAttachment(InputStream content);

    /** Why the database would refuse an attachment of this length; null if it would not. */
    default @Nullable String attachmentRefusal(long length) {
        return null;
    }

    /** Whether the database is encrypted on this machine, so that temporary files must be too. */
    default boolean isEncrypted() {
        return false;
    }

    /** The permissions to check before the first upload, if uploads cannot be withdrawn. */
    default Permissions uploaderPermissions() {
        return Permissions.ALL;
    }
}
