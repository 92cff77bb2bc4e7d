package io.ibid.cli.transfer;

import io.ibid.cli.client.Answer;
import io.ibid.cli.client.ApiClient;
import io.ibid.cli.client.Cancellation;
import io.ibid.cli.client.HttpStatementClient;
import io.ibid.cli.client.LocalStatementClient;
import io.ibid.cli.client.StatementClient;
import io.ibid.cli.transfer.csv.CsvOptions;
import io.ibid.cli.transfer.json.JsonOptions;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A database in memory with a folder for files, and the warnings of the last import or export. */
final class TestDatabase implements AutoCloseable {
    private static final String KEY = "a-key-of-some-length";

    final OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(null, "demo"));
    final StatementClient client;
    private final @Nullable HttpServer server;
    private final Path folder;
    private StringWriter err = new StringWriter();

    /** @param isRemote whether the client goes through HTTP */
    TestDatabase(Path folder, boolean isRemote) {
        this.folder = folder;
        this.server = isRemote ? HttpListener.find().start(database, new HttpOptions("127.0.0.1", 0, KEY)) : null;
        this.client = server == null
                ? new LocalStatementClient(database)
                : new HttpStatementClient(new ApiClient("http://127.0.0.1:" + server.port(), null, KEY));
    }

    private Feedback feedback() {
        err = new StringWriter();
        return new TerminalFeedback(new PrintWriter(err), false, new Cancellation());
    }

    String warnings() {
        return err.toString();
    }

    Path write(String name, byte[] content) throws IOException {
        return Files.write(folder.resolve(name), content);
    }

    Path write(String name, String content) throws IOException {
        return write(name, content.getBytes(StandardCharsets.UTF_8));
    }

    Importer importer(Path file, ImportOptions options) {
        return new Importer(file, options, feedback());
    }

    String importFile(Path file, ImportOptions options) {
        return importer(file, options).run(() -> client);
    }

    static ImportOptions typed(String collection) {
        return new ImportOptions(
                collection,
                ImportOptions.Conflict.FAIL,
                null,
                new CsvOptions(true, null, null, null),
                JsonOptions.DETECT);
    }

    Exporter exporter(@Nullable String collection) {
        return new Exporter(client, collection, "", feedback());
    }

    Path export(@Nullable String collection, String name) {
        Path file = folder.resolve(name);
        exporter(collection).write(file, ExportFormat.of(file, collection == null), true);
        return file;
    }

    /** Asks the database directly, so that binary values stay binary. */
    List<Value.Struct> run(String statement, Value.Struct arguments) {
        List<Value.Struct> rows = new ArrayList<>();
        try (Answer answer = new LocalStatementClient(database).execute(statement, arguments)) {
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
        if (server != null) {
            server.close();
        }
        client.close();
        database.close();
    }
}
