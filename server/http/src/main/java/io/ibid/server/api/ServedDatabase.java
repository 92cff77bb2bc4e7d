package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_SPOOL_MEMORY_BYTES;

import io.ibid.core.auth.Permissions;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.remote.RemoteQueryCall;
import io.ibid.peer.runtime.statement.WriteDelegate;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.ResourceShare;
import io.ibid.server.http.QueryType;
import io.ibid.server.http.Row;
import io.ibid.server.http.Spool;
import io.ibid.server.http.Warning;
import io.ibid.server.routing.Principal;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The part of a database that the HTTP handlers need. The interface is small, so that they can be tested without a
 * database.
 */
public interface ServedDatabase {

    /** Returns the folder for temporary files. */
    Path scratchDirectory();

    /** Returns whether temporary files must be encrypted. */
    boolean isEncrypted();

    DeclaredSchema schema();

    default Spool newSpool() {
        return new Spool(scratchDirectory(), HTTP_SPOOL_MEMORY_BYTES.intValue(), isEncrypted());
    }

    /**
     * Runs one statement on the calling thread, which is a platform thread unless the terms have a delegate.
     *
     * @throws io.ibid.core.error.IbidException for any error in the statement or the store
     */
    Outcome execute(String statement, Value.Struct arguments, Terms terms);

    /**
     * Sends a statement {@code SYNC CONTEXT (PEERS WHERE condition) SELECT ...} to the connected devices.
     *
     * @param isTooLarge whether a number of bytes exceeds the limit for all responses together
     * @throws io.ibid.core.error.IbidException for any error in the statement
     */
    RemoteQueryCall remoteQuery(String statement, Value.Struct arguments, boolean strict, LongPredicate isTooLarge);

    /** Returns the kind of a statement, or {@link QueryType#UNKNOWN} if it cannot be parsed. Never throws. */
    QueryType typeOf(String statement);

    /**
     * Returns the blob of a token that the reader has selected, if it is complete on this server and the reader may
     * read it. The document may have been deleted since.
     */
    Optional<HeldBlob> attachment(AttachmentId id, Permissions reader);

    /**
     * Returns the blob that a client names by its id, if it is complete on this server. Only its uploader and admins
     * get it without a document that refers to it.
     */
    Optional<HeldBlob> download(AttachmentId id, Principal reader);

    /** Stores the rest of the stream as an attachment's blob. */
    HeldBlob addAttachment(InputStream content, Principal uploader);

    /** Waits until the commit is published on this server. Returns false after the timeout. */
    boolean awaitCommit(long commitId, long timeoutMs) throws InterruptedException;

    /**
     * The conditions under which a statement runs.
     *
     * @param strict whether undeclared fields are registers
     * @param timeoutMs the time after which a running statement fails; greater than 0
     * @param cancelled polled while the statement runs; true once the client no longer waits for the response
     * @param principal on whose behalf the statement runs. The statement is cancelled when this credential expires or
     *     is revoked
     * @param delegate runs a mutation in place of the calling thread
     */
    record Terms(
            boolean strict,
            long timeoutMs,
            BooleanSupplier cancelled,
            Principal principal,
            ResourceShare share,
            @Nullable WriteDelegate delegate) {
        ExecuteOptions options() {
            return new ExecuteOptions(
                    strict,
                    timeoutMs,
                    () -> cancelled.getAsBoolean() || !principal.validity().getAsBoolean(),
                    principal.role().caller(),
                    principal.permissions(),
                    share,
                    principal::requireSetsAt,
                    principal.issuer());
        }
    }

    /** An executed statement. Closing it releases its snapshot. */
    interface Outcome extends AutoCloseable {
        QueryType type();

        /** Computes the next row, or returns null after the last one. */
        @Nullable
        Row next();

        List<Value> mutatedIds();

        /** Returns the commit of a mutation, or the commit at which a read ran. */
        long commitId();

        /** Returns the first few warnings. The list is complete after the last row. */
        List<Warning> warnings();

        long totalWarnings();

        @Override
        void close();
    }
}
