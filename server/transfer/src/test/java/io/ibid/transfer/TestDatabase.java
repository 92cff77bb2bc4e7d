package io.ibid.transfer;

import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.client.DatabaseClient;
import io.ibid.transfer.client.LocalDatabaseClient;
import io.ibid.transfer.client.StatementResult;
import io.ibid.transfer.csv.CsvOptions;
import io.ibid.transfer.json.JsonOptions;
import io.ibid.transfer.message.Progress;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A database in memory with a folder for files, and the warnings of the last import or export. */
final class TestDatabase implements AutoCloseable {
    private final OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(null, "demo"));
    private final DatabaseClient client;
    private final Path folder;
    private final StringBuilder warnings = new StringBuilder();

    TestDatabase(Path folder) {
        this(folder, false);
    }

    /** @param isRemote whether it accepts only attachments of up to ten bytes */
    TestDatabase(Path folder, boolean isRemote) {
        this.folder = folder;
        this.client = new LocalDatabaseClient(database) {
            @Override
            public String attachmentRejection(long length) {
                return isRemote && length > 10 ? "the server accepts 10 B; import the archive with --data" : null;
            }
        };
    }

    private Feedback feedback() {
        warnings.setLength(0);
        return feedback(warnings);
    }

    static Feedback feedback(StringBuilder warnings) {
        return new Feedback() {
            @Override
            public void warn(String sentence) {
                warnings.append("warning: ").append(sentence).append('\n');
            }

            @Override
            public Progress beginProgress(String verb) {
                return (done, total, documents) -> {};
            }

            @Override
            public Cancellation cancellation() {
                return new Cancellation();
            }
        };
    }

    String warnings() {
        return warnings.toString();
    }

    Path write(String name, byte[] content) throws IOException {
        return Files.write(folder.resolve(name), content);
    }

    Path write(String name, String content) throws IOException {
        return write(name, content.getBytes(StandardCharsets.UTF_8));
    }

    Importer importer(Path file, ImportOptions options) {
        return new Importer(file, options, feedback(), false);
    }

    String importFile(Path file, ImportOptions options) {
        return importer(file, options).run(() -> client);
    }

    static ImportOptions typed(String collection) {
        return new ImportOptions(
                collection,
                null,
                ImportOptions.Conflict.FAIL,
                null,
                new CsvOptions(true, null, null, null),
                JsonOptions.DETECT);
    }

    Exporter exporter(@Nullable String collection) {
        return exporter(collection, "");
    }

    Exporter exporter(@Nullable String collection, String where) {
        return new Exporter(client, collection, where, feedback());
    }

    Path export(@Nullable String collection, String name) {
        Path file = folder.resolve(name);
        exporter(collection).write(file, ExportFormat.of(file, collection == null), true);
        return file;
    }

    List<Value.Struct> run(String statement, Value.Struct arguments) {
        List<Value.Struct> rows = new ArrayList<>();
        try (StatementResult answer = client.execute(statement, arguments)) {
            for (Value.Struct row = answer.next(); row != null; row = answer.next()) {
                rows.add(row);
            }
        }
        return rows;
    }

    List<Value.Struct> run(String statement) {
        return run(statement, Value.Struct.EMPTY);
    }

    void insert(String into, Value document) {
        run(
                "INSERT INTO " + into + " DOCUMENTS (:d)",
                Value.Struct.builder().put("d", document).build());
    }

    /** Starts sync, and returns the address at which it listens. */
    String startSync(String... addresses) {
        database.sync().start(List.of("127.0.0.1:0"), List.of(addresses));
        return database.sync().listening().getFirst();
    }

    void subscribe(String query) {
        run(
                "INSERT INTO system:sync_subscriptions DOCUMENTS ({'query': :query})",
                Value.Struct.builder().put("query", Value.of(query)).build());
    }

    /** The token of a new attachment. */
    Value.Struct attach(byte[] content) {
        try (var held = database.attachments().add(new ByteArrayInputStream(content))) {
            return AttachmentToken.of(held.id(), held.length(), Value.Struct.EMPTY);
        }
    }

    byte[] content(Value token) throws IOException {
        try (var held = database.attachments().find(AttachmentToken.idOf(token)).orElseThrow();
                InputStream in = held.open()) {
            return in.readAllBytes();
        }
    }

    @Override
    public void close() {
        database.close();
    }
}
