package io.ibid.peer.corpus;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.sync.Subscription;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Writes the folders of a device and its server for {@link StoredFoldersTest}, with their answers to some queries. To
 * add the fixtures of a release, run this with that release's jars for {@code ENDING} {@code closed} and
 * {@code killed}:
 *
 * <pre>
 * java -Dibid.store=rocksdb -cp "$(./ibid classpath)" FolderFixture.java DIR ENDING [encrypted]
 * cd DIR; zip -r RELEASE-ENDING.zip . -x '*LOG*' '*ibid_reserve'
 * </pre>
 *
 * <p>With {@code sorted-files}, or if they are encrypted, the folders have sorted files. Their memtables have 8
 * KiB, so that they hold tables beside the journal.
 */
final class FolderFixture {
    static final String DATABASE = "kept";
    static final String DEVICE = "kept";
    static final String SERVER = "server";
    static final EncryptionKey KEY = new EncryptionKey(JcaProvider.INSTANCE, new byte[EncryptionKey.BYTES]);
    static final String THINGS = "COLLECTION things (n COUNTER, m PN_COUNTER, map MAP)";
    static final String ALL_THINGS = "SELECT * FROM " + THINGS + " ORDER BY _id";
    static final String ALL_RECEIVED = "SELECT * FROM received ORDER BY _id";
    static final String ALL_PHOTOS = "SELECT * FROM COLLECTION photos (image ATTACHMENT)";

    /** An attachment repeats this text. */
    static final String LIGHT = "all the light there was ";

    private static final List<String> QUERIES = List.of(
            ALL_THINGS,
            ALL_RECEIVED,
            ALL_PHOTOS,
            "SELECT _id FROM things WHERE map.b > 1 ORDER BY _id",
            "SELECT _id FROM received WHERE late = 1",
            "SELECT COUNT(*) AS n FROM things",
            "SELECT name FROM system:collections ORDER BY name",
            "SELECT _id, fields FROM system:indexes ORDER BY _id",
            "SELECT _id, is_ditto_server FROM system:data_sync_info");

    private FolderFixture() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path folder = Path.of(arguments[0]);
        Tuning.production().with(DiskThreshold.MEMTABLE_BYTES, 8 << 10).install();
        boolean isKilled = arguments[1].equals("killed");
        EncryptionKey key = List.of(arguments).contains("encrypted") ? KEY : null;
        try (OpenDatabase server = OpenDatabase.open(
                        DatabaseOptions.server(folder.resolve(SERVER), DATABASE).encryptedWith(key));
                OpenDatabase device = OpenDatabase.open(
                        DatabaseOptions.peer(folder.resolve(DEVICE), DATABASE).encryptedWith(key))) {
            writeEveryKindOfField(device);
            // Encrypted photos do not compress, so only one encrypted fixture has a photo that is large enough for a
            // file.
            takePhoto(device, "in a row", key == null ? 4_000 : 400);
            takePhoto(device, "in a file", key == null || isKilled ? 11_000 : 500);
            sync(device, server);
            writeWhileApart(device, server);
            Files.writeString(folder.resolve(DEVICE + ".txt"), answers(device, QUERIES));
            Files.writeString(folder.resolve(SERVER + ".txt"), answers(server, QUERIES));
            if (isKilled) {
                String pid = String.valueOf(ProcessHandle.current().pid());
                new ProcessBuilder("kill", "-KILL", pid).start().waitFor();
            }
        }
    }

    private static void writeEveryKindOfField(OpenDatabase device) {
        execute(device, "CREATE INDEX by_b ON things (map.b)");
        execute(device, "INSERT INTO " + THINGS + """
                 DOCUMENTS ({'_id': 'counted', 'n': 1}), ({'_id': {'a': 1, 'b': 'x'}, 'map': {'b': 2, 'c': null}}),
                ({'_id': 'texts', 'text': 'grün', 'list': [1, 2.5, 'x', {'y': true}], 'object': {'k': -0.5}}),
                ({'_id': 'deleted'}), ({'_id': 'evicted'}), ({'_id': 'doomed'}), ({'_id': 'unset', 'a': 1, 'b': 2})""");
        execute(device, "INSERT INTO things INITIAL DOCUMENTS ({'_id': 'initial', 'by': 'everybody'})");
        execute(device, "UPDATE things UNSET a WHERE _id = 'unset'");
        execute(device, "UPDATE " + THINGS + " APPLY n INCREMENT BY 41, m PN_INCREMENT BY 2 WHERE _id = 'counted'");
        execute(device, "DELETE FROM things WHERE _id = 'deleted'");
    }

    /** Leaves resume tokens on both sides, a parked subscription, and a tombstone that came by sync. */
    private static void sync(OpenDatabase device, OpenDatabase server) throws InterruptedException {
        subscribe(device, "received");
        Subscription parked = subscribe(device, "parked");
        execute(server, "CREATE INDEX by_late ON received (late DESC)");
        execute(
                server,
                "INSERT INTO received DOCUMENTS ({'_id': 'r1', 'from': 'server'}), ({'_id': 'r2'}), ({'_id': 'r3'})");
        execute(server, "INSERT INTO parked DOCUMENTS ({'_id': 'p'})");
        server.sync().start(List.of("127.0.0.1:0"), List.of());
        device.sync().start(List.of(), server.sync().listening());
        await(() -> !rows(device, "SELECT * FROM parked").isEmpty()
                && rows(device, ALL_PHOTOS).equals(rows(server, ALL_PHOTOS)));
        parked.close();
        execute(server, "DELETE FROM received WHERE _id = 'r3'");
        execute(server, "UPDATE received SET late = 1 WHERE _id = 'r2'");
        String lagging = "SELECT * FROM system:sync_peers WHERE lag.commits > 0";
        await(() -> rows(device, ALL_RECEIVED).equals(rows(server, ALL_RECEIVED))
                && rows(device, lagging).isEmpty()
                && rows(server, lagging).isEmpty());
        Thread.sleep(65_000); // peers save their resume tokens once a minute
        device.sync().stop();
    }

    /** The version that opens the folders has to sync these. */
    private static void writeWhileApart(OpenDatabase device, OpenDatabase server) {
        execute(device, "EVICT FROM things WHERE _id = 'evicted'");
        execute(device, "EVICT FROM received WHERE _id = 'r1'");
        execute(device, "DELETE FROM things WHERE _id = 'doomed'");
        execute(device, "INSERT INTO things DOCUMENTS ({'_id': 'unsent'})");
        execute(device, "UPDATE " + THINGS + " APPLY n INCREMENT BY 100 WHERE _id = 'counted'");
        execute(server, "UPDATE " + THINGS + " APPLY n INCREMENT BY 1000 WHERE _id = 'counted'");
        execute(server, "INSERT INTO received DOCUMENTS ({'_id': 'r4'})");
    }

    private static void takePhoto(OpenDatabase device, String id, int repetitions) {
        byte[] light = LIGHT.repeat(repetitions).getBytes(StandardCharsets.US_ASCII);
        try (HeldBlob photo = device.attachments().add(new ByteArrayInputStream(light))) {
            execute(device, """
                    INSERT INTO COLLECTION photos (image ATTACHMENT)
                    DOCUMENTS ({'_id': '%s', 'image': {'id': '%s', 'len': %d, 'metadata': {}}})""".formatted(id, photo.id(), light.length));
        }
    }

    /** Each query on a line, followed by its rows, indented. */
    static String answers(OpenDatabase database, List<String> queries) {
        StringBuilder answers = new StringBuilder();
        for (String query : queries) {
            answers.append(query).append('\n');
            rows(database, query)
                    .forEach(row -> answers.append("  ").append(row).append('\n'));
        }
        return answers.toString();
    }

    static Subscription subscribe(OpenDatabase database, String collection) {
        return database.subscribe("SELECT * FROM " + collection, Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
    }

    static void execute(OpenDatabase database, String statement) {
        database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE).close();
    }

    static List<String> rows(OpenDatabase database, String statement) {
        try (Execution execution = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return execution.rest().stream().map(row -> Json.write(row.value())).toList();
        }
    }

    /** Waits without a limit of its own; a test's timeout interrupts it. */
    static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            try {
                Thread.sleep(10);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }
}
