package io.ibid.cluster.archive;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.HostedDatabase;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A single server in this process, with or without an archive. */
final class ArchivedServer implements AutoCloseable {
    static final String MAIN = "shop";

    final Server server;

    private final OpenDatabase main;
    private final @Nullable ContinuousArchive archive;

    ArchivedServer(Path data, @Nullable ArchiveSettings settings, @Nullable EncryptionKey key) {
        DatabaseOptions options =
                new DatabaseOptions(data.resolve(MAIN), MAIN, Profile.SMALL, true, 2, Map.of()).encryptedWith(key);
        ContinuousArchive opened = settings == null ? null : ContinuousArchive.open(settings, options);
        ServerOptions http = new ServerOptions("127.0.0.1", 0);
        if (opened != null) {
            options = options.recordedBy(opened);
            http.archive(opened);
        }
        this.archive = opened;
        this.main = OpenDatabase.open(options);
        try {
            this.server = Server.start(main, http);
        } catch (RuntimeException e) {
            closeStores();
            throw e;
        }
    }

    OpenDatabase database(String id) {
        return server.databases().require(id).open();
    }

    DatabaseArchive archive(String id) {
        return Objects.requireNonNull(archive).of(id);
    }

    /** Waits until a restore would have every write so far. */
    void flush() throws Exception {
        for (HostedDatabase database : server.databases().all()) {
            archive(database.id()).flush().get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
        }
    }

    void execute(String id, String statement, Value.Struct arguments) {
        database(id).execute(statement, arguments, ExecuteOptions.STANDARD).close();
    }

    void order(String id, int number) {
        execute(id, "INSERT INTO orders DOCUMENTS ({'_id': " + number + "})", Value.Struct.EMPTY);
    }

    /** Returns the ids of the orders. */
    List<Integer> orders(String id) {
        return database(id)
                .execute(
                        "SELECT _id FROM orders ORDER BY _id",
                        Value.Struct.EMPTY,
                        ExecuteOptions.STANDARD,
                        rows -> rows.rest().stream()
                                .map(row -> (int) ((Value.Int) row.value().get("_id")).value())
                                .toList());
    }

    AttachmentId upload(byte[] content) {
        try (HeldBlob blob = main.attachments().add(new ByteArrayInputStream(content))) {
            return blob.id();
        }
    }

    Optional<byte[]> download(AttachmentId id) {
        return main.attachments().find(id).map(blob -> {
            try (blob) {
                return blob.read(0, (int) blob.length());
            }
        });
    }

    @Override
    public void close() {
        server.close();
        closeStores();
    }

    private void closeStores() {
        main.close();
        if (archive != null) {
            archive.close();
        }
    }
}
