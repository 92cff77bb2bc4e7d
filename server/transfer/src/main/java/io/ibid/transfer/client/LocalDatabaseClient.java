package io.ibid.transfer.client;

import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.statement.ExecuteOptions;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** A database that this process has open. */
public class LocalDatabaseClient implements DatabaseClient {
    private final OpenDatabase database;

    public LocalDatabaseClient(OpenDatabase database) {
        this.database = database;
    }

    @Override
    public StatementResult execute(String statement, Value.Struct arguments, Cancellation cancellation) {
        ExecuteOptions options = new ExecuteOptions(null, 0, cancellation::isRequested, Caller.SDK);
        return new LocalResult(database.execute(statement, arguments, options));
    }

    @Override
    public @Nullable FieldShape definitionOf(String collection) {
        return database.parameters().get(Catalogue.SCHEMA).collections().get(collection);
    }

    @Override
    public @Nullable Content openAttachment(AttachmentId id) {
        try (HeldBlob held = database.attachments().find(id).orElse(null)) {
            return held == null ? null : new Content(held.length(), held.open());
        }
    }

    @Override
    public boolean isEncrypted() {
        return database.cipher().encrypts();
    }

    @Override
    public HeldBlob addAttachment(InputStream content) {
        return database.attachments().add(content);
    }
}
