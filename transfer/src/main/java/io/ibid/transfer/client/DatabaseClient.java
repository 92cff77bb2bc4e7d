package io.ibid.transfer.client;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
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

    /** Stores the rest of the stream as the content of an attachment. */
    void addAttachment(InputStream content);

    /** Whether the database is reached over HTTP. */
    boolean isRemote();
}
