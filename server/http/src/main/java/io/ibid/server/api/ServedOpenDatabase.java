package io.ibid.server.api;

import io.ibid.core.auth.Permissions;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.remote.RemoteQueryCall;
import io.ibid.peer.runtime.statement.WriteDelegate;
import io.ibid.peer.runtime.thread.StatementThread;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.http.QueryType;
import io.ibid.server.http.Row;
import io.ibid.server.http.Warning;
import io.ibid.server.routing.Principal;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Adapts an open database to the handlers. */
public final class ServedOpenDatabase implements ServedDatabase {
    private final OpenDatabase database;

    public ServedOpenDatabase(OpenDatabase database) {
        this.database = database;
    }

    @Override
    public DeclaredSchema schema() {
        return database.parameters().get(Catalogue.SCHEMA);
    }

    @Override
    public boolean isEncrypted() {
        return database.cipher().encrypts();
    }

    @Override
    public Path scratchDirectory() {
        return database.directory();
    }

    @Override
    public Outcome execute(String statement, Value.Struct arguments, Terms terms) {
        WriteDelegate delegate = terms.delegate();
        return outcome(
                delegate == null
                        ? database.execute(statement, arguments, terms.options())
                        : database.executeThrough(delegate, statement, arguments, terms.options()));
    }

    static Outcome outcome(Execution execution) {
        return new Executed(execution);
    }

    @Override
    public RemoteQueryCall remoteQuery(
            String statement, Value.Struct arguments, boolean strict, LongPredicate isTooLarge) {
        return database.remoteQueries().send(statement, arguments, strict, isTooLarge);
    }

    @Override
    public QueryType typeOf(String statement) {
        return typeOfText(statement);
    }

    static QueryType typeOfText(String statement) {
        try {
            return StatementThread.prepare(statement, () -> type(Statement.kindOf(statement)));
        } catch (IbidException e) { // the client's error response reports the failure
            return QueryType.UNKNOWN;
        }
    }

    @Override
    public Optional<HeldBlob> attachment(AttachmentId id, Permissions reader) {
        return database.attachments().find(id, reader);
    }

    @Override
    public Optional<HeldBlob> download(AttachmentId id, Principal reader) {
        return reader.isAdmin()
                ? attachment(id, reader.permissions())
                : database.attachments().findDownload(id, reader.name(), reader.permissions());
    }

    @Override
    public HeldBlob addAttachment(InputStream content, Principal uploader) {
        return uploader.isAdmin()
                ? database.attachments().add(content)
                : database.attachments().add(content, uploader.name(), uploader.permissions());
    }

    @Override
    public boolean awaitCommit(long commitId, long timeoutMs) {
        return database.awaitCommit(commitId, timeoutMs);
    }

    private static QueryType type(StatementKind kind) {
        return kind.queryType().equals(QueryType.SELECT.text()) ? QueryType.SELECT : QueryType.MUTATION;
    }

    private record Executed(Execution execution) implements Outcome {
        @Override
        public QueryType type() {
            return ServedOpenDatabase.type(execution.kind());
        }

        @Override
        public @Nullable Row next() {
            ResultRow row = execution.next();
            return row == null ? null : new ServedRow(row);
        }

        @Override
        public List<Value> mutatedIds() {
            return execution.mutatedIds();
        }

        @Override
        public long commitId() {
            return execution.commitId();
        }

        @Override
        public List<Warning> warnings() {
            if (execution.warningsTotal() == 0) {
                return List.of();
            }
            return execution.warnings().stream()
                    .map(warning -> new Warning(warning.id(), warning.description()))
                    .toList();
        }

        @Override
        public long totalWarnings() {
            return execution.warningsTotal();
        }

        @Override
        public void close() {
            execution.close();
        }
    }

    private record ServedRow(ResultRow row) implements Row {
        @Override
        public Value.Struct value() {
            return row.value();
        }

        @Override
        public void appendJson(StringBuilder out) {
            row.appendJson(out);
        }
    }
}
