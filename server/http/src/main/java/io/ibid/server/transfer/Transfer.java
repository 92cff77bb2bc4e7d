package io.ibid.server.transfer;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.server.admission.ClientShare;
import io.ibid.server.api.ServedDatabase;
import io.ibid.server.audit.StatementAudit;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Limits;
import io.ibid.server.routing.Principal;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * One running import or export: the database with the caller's rights, and the progress and warnings for the caller.
 * Thread-safe.
 */
public final class Transfer {
    private final ServedDatabase database;
    private final Principal principal;
    private final ClientShare share;
    private final StatementAudit audit;
    private final Limits limits;
    private final List<Value> warnings = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
    private volatile Value.Struct progress = progress("starting", 0, 0, 0);
    private volatile @Nullable Failure databaseFailure;

    Transfer(ServedDatabase database, Principal principal, ClientShare share, StatementAudit audit, Limits limits) {
        this.database = database;
        this.principal = principal;
        this.share = share;
        this.audit = audit;
        this.limits = limits;
    }

    /** Runs a statement without a time limit, since one SELECT reads a whole collection. */
    public ServedDatabase.Outcome execute(String statement, Value.Struct arguments) {
        try {
            ServedDatabase.Outcome outcome = database.execute(
                    statement,
                    arguments,
                    new ServedDatabase.Terms(false, Integer.MAX_VALUE, cancelled::isDone, principal, share, null));
            audit.onFinished(statement, null);
            databaseFailure = null;
            return outcome;
        } catch (IbidException e) {
            Failure failure = Failure.of(e, Deadline.ofRequest());
            audit.onFinished(statement, failure);
            databaseFailure = failure;
            throw e;
        }
    }

    /** Returns null unless the schema declares the collection, and the caller may read or write in it. */
    public @Nullable FieldShape definitionOf(String collection) {
        return principal.permissions().mayReadSome(collection)
                        || principal.permissions().mayWriteSome(collection)
                ? database.schema().collections().get(collection)
                : null;
    }

    public Optional<HeldBlob> attachment(AttachmentId id) {
        return database.attachment(id, principal.permissions());
    }

    public HeldBlob addAttachment(InputStream content) {
        try {
            return database.addAttachment(content, principal);
        } catch (IbidException e) {
            databaseFailure = Failure.of(e, Deadline.ofRequest());
            throw e;
        }
    }

    /**
     * Returns why an attachment of this length is rejected, or null if it is accepted. A rejection determines the
     * request's status.
     */
    public @Nullable String attachmentRejection(long length) {
        if (!limits.attachmentBytes().isExceededBy(length)) {
            return null;
        }
        Failure rejection = limits.attachmentTooLarge();
        databaseFailure = rejection;
        return "this server accepts " + Failure.size(limits.attachmentBytes().value()) + " (--max-attachment)";
    }

    /**
     * Returns the caller's share of the memory for parsed values. If it runs out, that determines the request's status.
     */
    public ParseBudget newParseBudget() {
        return share.newParseBudget("one record", rejection -> databaseFailure = rejection);
    }

    public boolean isEncrypted() {
        return database.isEncrypted();
    }

    public void warn(String sentence) {
        warnings.add(Value.of(sentence));
    }

    /**
     * Updates the progress that the client is sent.
     *
     * @param done how much of {@code total} is done, in any unit. A total of 0 means unknown
     */
    public void reportProgress(String phase, long done, long total, long documents) {
        progress = progress(phase, done, total, documents);
    }

    private static Value.Struct progress(String phase, long done, long total, long documents) {
        return Value.Struct.builder()
                .put("phase", Value.of(phase))
                .put("done", Value.of(done))
                .put("total", Value.of(total))
                .put("documents", Value.of(documents))
                .build();
    }

    /** Runs the action once the client has disconnected, its key is no longer valid, or the server stops. */
    public void whenCancelled(Runnable action) {
        var unused = cancelled.thenRun(action);
    }

    void cancel() {
        cancelled.complete(null);
    }

    Value.Struct progress() {
        return progress;
    }

    Value warnings() {
        return new Value.Array(List.copyOf(warnings));
    }

    /**
     * Returns the failure for the client. If a statement or an attachment has caused it, it has the status and code of
     * that cause.
     */
    Failure failure(Throwable cause) {
        Failure reported = Failure.of(cause, Deadline.ofRequest());
        Failure statement = databaseFailure;
        return statement == null || reported.status() != 400 ? reported : statement.describedAs(reported.description());
    }
}
