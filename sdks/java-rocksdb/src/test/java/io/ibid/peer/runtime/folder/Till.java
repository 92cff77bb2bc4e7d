package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A device with a folder, and its server in memory, for tests of damage. */
final class Till implements AutoCloseable {
    static final String ORDERS = "SELECT _id, state FROM orders ORDER BY _id";

    final Path folder;
    final OpenDatabase server;
    final List<AttachmentId> photos = new ArrayList<>();
    OpenDatabase device;

    private final FolderKind kind;

    Till(FolderKind kind, Path folder) {
        this.kind = kind;
        this.folder = folder;
        server = OpenDatabase.open(DatabaseOptions.server(null, "shop"));
        server.sync().start(List.of("127.0.0.1:0"), List.of());
    }

    void open() {
        device = OpenDatabase.openDevice(kind.options(folder));
    }

    void reopen() {
        device.close();
        open();
    }

    List<String> run(String statement) {
        return device.execute(
                statement,
                Value.Struct.EMPTY,
                ExecuteOptions.FLEXIBLE,
                result -> result.rest().stream()
                        .map(row -> Json.write(row.value()))
                        .toList());
    }

    /** Inserts orders of 400 bytes, each in a commit of its own. */
    void order(int from, int to) {
        for (int id = from; id < to; id++) {
            run("INSERT INTO orders DOCUMENTS ({'_id': " + id + ", 'state': 'open', 'text': 'order-" + id + "-"
                    + "x".repeat(400) + "'})");
        }
    }

    void photograph(int bytes) {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        try (HeldBlob held = device.attachments().add(new ByteArrayInputStream(content))) {
            photos.add(held.id());
            run("INSERT INTO COLLECTION photos (image ATTACHMENT) DOCUMENTS ({'_id': " + bytes + ", 'image': {'id': '"
                    + held.id() + "', 'len': " + bytes + ", 'metadata': {}}})");
        }
    }

    void connect() {
        device.subscribe("SELECT * FROM orders", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
        device.sync().start(List.of(), server.sync().listening());
    }

    /** Waits until the device has delivered everything and has the server's orders. */
    void awaitEqual() {
        Wait.untilAsserted(() -> {
            assertThat(run("SELECT * FROM system:undelivered")).isEmpty();
            assertThat(run(ORDERS)).isEqualTo(Folders.run(server, ORDERS));
        });
    }

    /** Syncs, and closes the device. */
    void syncAndClose() {
        connect();
        awaitEqual();
        device.close();
    }

    /** Leaves the files of the store as a kill would. */
    void kill() throws IOException {
        Path copy = folder.resolveSibling("killed");
        device.sync().stop();
        Folders.copy(store(), copy);
        device.close();
        FileTree.delete(store());
        Files.move(copy, store());
    }

    Path store() {
        return folder.resolve(DatabaseDirectory.STORE);
    }

    /** Returns the files of the store with one of these endings, the largest first. */
    List<Path> files(String... endings) throws IOException {
        try (Stream<Path> files = Files.list(store())) {
            return files.filter(file -> Stream.of(endings).anyMatch(file.toString()::endsWith))
                    .sorted((a, b) ->
                            Long.compare(b.toFile().length(), a.toFile().length()))
                    .toList();
        }
    }

    List<Path> tables() throws IOException {
        return files(".table", ".sst");
    }

    /** Flips one bit in each of {@code bytes} bytes. */
    static void flip(Path file, long at, int bytes) throws IOException {
        try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
            for (long position = at; position < Math.min(at + bytes, content.length()); position++) {
                content.seek(position);
                int old = content.read();
                content.seek(position);
                content.write(old ^ 4);
            }
        }
    }

    /** Damages the table in which a string of a store without a key last occurs, and returns whether there is one. */
    boolean spoil(String text) throws IOException {
        for (Path table : tables()) {
            int at = Files.readString(table, StandardCharsets.ISO_8859_1).lastIndexOf(text);
            if (at >= 0) {
                flip(table, at, 2);
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        try (server) {
            device.close();
        }
    }
}
