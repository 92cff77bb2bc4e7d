package io.ibid.transfer;

import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.server.api.ServedDatabase;
import io.ibid.server.http.QueryType;
import io.ibid.server.http.Row;
import io.ibid.server.http.Warning;
import io.ibid.server.transfer.Transfer;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.client.DatabaseClient;
import io.ibid.transfer.client.StatementResult;
import io.ibid.transfer.message.Progress;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The database and the user of an import or export that a server runs for an HTTP client. */
public final class ServedTransfer implements DatabaseClient, Feedback {
    private final Transfer transfer;
    private final Cancellation cancellation = new Cancellation();

    public ServedTransfer(Transfer transfer) {
        this.transfer = transfer;
        transfer.whenCancelled(cancellation::request);
    }

    @Override
    public ParseBudget newParseBudget() {
        return transfer.newParseBudget();
    }

    /** Ignores the given cancellation: the server cancels the statement itself, together with {@link #cancellation}. */
    @Override
    public StatementResult execute(String statement, Value.Struct arguments, Cancellation unused) {
        return new ServedResult(transfer.execute(statement, arguments));
    }

    @Override
    public @Nullable FieldShape definitionOf(String collection) {
        return transfer.definitionOf(collection);
    }

    @Override
    public @Nullable Content openAttachment(AttachmentId id) {
        try (HeldBlob held = transfer.attachment(id).orElse(null)) {
            return held == null ? null : new Content(held.length(), held.open());
        }
    }

    @Override
    public HeldBlob addAttachment(InputStream content) {
        return transfer.addAttachment(content);
    }

    @Override
    public @Nullable String attachmentRejection(long length) {
        return transfer.attachmentRejection(length);
    }

    @Override
    public boolean isEncrypted() {
        return transfer.isEncrypted();
    }

    @Override
    public void warn(String sentence) {
        transfer.warn(sentence);
    }

    @Override
    public Progress beginProgress(String verb) {
        return (done, total, documents) -> transfer.reportProgress(verb, done, total, documents);
    }

    @Override
    public Cancellation cancellation() {
        return cancellation;
    }

    private record ServedResult(ServedDatabase.Outcome outcome) implements StatementResult {
        @Override
        public boolean isMutation() {
            return outcome.type() == QueryType.MUTATION;
        }

        @Override
        public Value.@Nullable Struct next() {
            Row row = outcome.next();
            return row == null ? null : row.value();
        }

        @Override
        public List<Value> mutatedIds() {
            return outcome.mutatedIds();
        }

        @Override
        public long commitId() {
            return outcome.commitId();
        }

        @Override
        public List<String> warnings() {
            return outcome.warnings().stream().map(Warning::description).toList();
        }

        @Override
        public long warningsTotal() {
            return outcome.totalWarnings();
        }

        @Override
        public void close() {
            outcome.close();
        }
    }
}
