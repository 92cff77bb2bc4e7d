package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_SPOOL_MEMORY_BYTES;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldContent;
import io.ibid.peer.runtime.remote.RemoteQueryCall;
import io.ibid.peer.runtime.statement.ExecuteOptions;
import io.ibid.peer.runtime.statement.ResourceShare;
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

/** What the HTTP handlers need of a database: one small interface, so that they can be tested without one. */
public interface ServedDatabase {

    /** Where disposable files may go. */
    Path scratchDirectory();

    /** Whether those files must be encrypted. */
    boolean isEncrypted();

    default Spool newSpool() {
        return new Spool(scratchDirectory(), HTTP_SPOOL_MEMORY_BYTES.intValue(), isEncrypted());
    }

    /**
     * Runs one statement in the calling thread, which is a platform thread.
     *
     * @throws io.ibid.core.error.IbidException for everything that is wrong with the statement or the store
     */
    Outcome execute(String statement, Value.Struct arguments, Terms terms);

    /**
     * Asks the devices that are connected with a statement {@code SYNC CONTEXT (PEERS WHERE condition) SELECT ...}.
     *
     * @param isTooLarge whether so many bytes are beyond the limit for all responses together
     * @throws io.ibid.core.error.IbidException for everything that is wrong with the statement
     */
    RemoteQueryCall remoteQuery(String statement, Value.Struct arguments, boolean strict, LongPredicate isTooLarge);

    /** The kind of a statement, {@link QueryType#UNKNOWN} if it cannot be parsed. Never throws. */
    QueryType typeOf(String statement);

    /** The content of an attachment, if all of it is here and the reader may have it. */
    Optional<HeldContent> attachment(AttachmentId id, Permissions reader);

    /** Stores the rest of the stream as the content of an attachment. */
    HeldContent addAttachment(InputStream content, Permissions uploader);

    /** Waits until the commit is published here; false when that did not happen in time. */
    boolean awaitCommit(long commitId, long timeoutMs) throws InterruptedException;

    /**
     * @param strict whether undeclared fields are registers
     * @param timeoutMs after which a running statement gives up, greater than 0
     * @param cancelled asked now and then; true when nobody waits for the answer any more
     * @param principal on whose behalf the statement runs. The statement is cancelled when its credential ends
     */
    record Terms(boolean strict, long timeoutMs, BooleanSupplier cancelled, Principal principal, ResourceShare share) {
        ExecuteOptions options() {
            return new ExecuteOptions(
                    strict,
                    timeoutMs,
                    () -> cancelled.getAsBoolean() || !principal.isValid(),
                    principal.role().caller(),
                    principal.permissions(),
                    share);
        }
    }

    /** An executed statement; closing it lets its snapshot go. */
    interface Outcome extends AutoCloseable {
        QueryType type();

        /** The next row, made while it is asked for; null after the last one. */
        @Nullable
        Row next();

        List<Value> mutatedIds();

        /** The commit of a mutation, or the commit at which a read ran. */
        long commitId();

        /** The first few warnings; complete after the last row. */
        List<Warning> warnings();

        long totalWarnings();

        @Override
        void close();
    }
}
