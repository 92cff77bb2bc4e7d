package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.Store;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.rocksdb.RocksStorage;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;

/** Statements that write more than one batch, and more than fits into memory, in a server with a heap of 256 MiB. */
@Tag("slow")
class LargeChangeTest {
    private static final int DELETED = 1_000_000;
    private static final int DOWNLOADED = 150_000;
    private static final long MOST_OF_THE_DOWNLOAD_BYTES = 260_000_000;
    private static final int UPDATED = 12_000;
    private static final String UPDATE = "UPDATE c SET n = n + 1";
    private static final int DOCUMENTS_PER_STATEMENT = 2_000;

    @TempDir
    private Path folder;

    private Child serve(Map<String, String> environment) throws IOException {
        return Child.start(
                "server",
                folder,
                environment,
                "serve",
                "--data",
                folder.resolve("data").toString(),
                "--http",
                "127.0.0.1:0",
                "--peer",
                "127.0.0.1:0",
                "--api-key",
                Child.API_KEY);
    }

    private static void insert(Endpoint endpoint, int documents, Supplier<String> text) throws IOException {
        for (int from = 0; from < documents; from += DOCUMENTS_PER_STATEMENT) {
            List<Value> rows = new ArrayList<>();
            for (int i = from; i < Math.min(documents, from + DOCUMENTS_PER_STATEMENT); i++) {
                rows.add(Value.Struct.builder()
                        .put("_id", Value.of("document-" + i))
                        .put("n", Value.of(0))
                        .put("text", Value.of(text.get()))
                        .build());
            }
            Endpoint.Reply reply = endpoint.execute(
                    "INSERT INTO c DOCUMENTS (:rows)",
                    Value.Struct.builder().put("rows", new Value.Array(rows)).build());
            assertThat(reply.status()).as(reply.body()).isEqualTo(200);
        }
    }

    /** 2,000 characters that cannot be compressed. */
    private static String noise() {
        byte[] bytes = new byte[1_500];
        ThreadLocalRandom.current().nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private void check() throws IOException, InterruptedException {
        Child.Ended check =
                Child.run(folder, "check", "--data", folder.resolve("data").toString());
        assertThat(check.code()).as(check.out() + check.err()).isZero();
    }

    @Test
    @Tag("long")
    @Tag("alone") // a request has 30 seconds
    void a_delete_without_limit_of_a_million_documents_works_in_256_mib(TestReporter reporter) throws Exception {
        try (Child server = serve(Map.of())) {
            insert(server.http(), DELETED, () -> "some text that makes the document a little longer than its id");
            long beganNs = System.nanoTime();
            Endpoint.Reply deleted = server.http().require("DELETE FROM c");
            long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
            assertThat(((Value.Array) deleted.json().get("mutatedDocumentIds")).elements())
                    .hasSize(DELETED);
            assertThat(server.http().require("SELECT * FROM c LIMIT 1").items()).isEmpty();
            server.http().require("INSERT INTO c DOCUMENTS ({'_id': 'after'})");
            assertThat(server.http()
                            .require("SELECT count(*) AS n FROM c")
                            .items()
                            .getFirst()
                            .get("n"))
                    .isEqualTo(Value.of(1));
            reporter.publishEntry("DELETE of " + DELETED + " documents", tookMs + " ms");
            assertThat(server.terminate(Wait.LIMIT)).isZero();
        }
        check();
    }

    /** The unit then names most of its documents twice. */
    @Test
    @Tag("long")
    @Tag("alone") // a request has 30 seconds
    void a_download_larger_than_memory_during_which_everything_changes_arrives_in_256_mib() throws Exception {
        try (Pair pair = new Pair(folder)) {
            Endpoint server = pair.server().http();
            Endpoint peer = pair.peer().http();
            insert(server, DOWNLOADED, LargeChangeTest::noise);
            peer.require("ALTER SYSTEM SET initial_sync = 'STRICT'");
            peer.require("INSERT INTO system:sync_subscriptions DOCUMENTS ({'query': 'SELECT * FROM c'})");
            Wait.explained(pair::logs).everyMs(1).untilTrue(() -> pair.cable().bytes() >= MOST_OF_THE_DOWNLOAD_BYTES);
            pair.cable().cut();
            server.require(UPDATE);
            assertThat(peer.require("SELECT _id FROM c LIMIT 1").items()).isEmpty();
            pair.cable().reconnect();
            pair.await(peer, "SELECT _id FROM c LIMIT 1");
            assertThat(peer.require("SELECT count(*) AS n FROM c WHERE n = 1")
                            .items()
                            .getFirst()
                            .get("n"))
                    .isEqualTo(Value.of(DOWNLOADED));
        }
    }

    /** The state that a killed process has left on its disk. */
    private enum Left {
        NOTHING,
        HALF,
        ALL
    }

    @Test
    @Tag("long")
    void kill_9_within_a_change_in_parts_leaves_all_of_it_or_nothing() throws Exception {
        Map<String, String> small = Map.of("DITTO_UNIT_BYTES_MAX", "1048576");
        try (Child server = serve(small)) {
            insert(server.http(), UPDATED, () -> "x".repeat(1_000));
        }
        long value = 0;
        Map<String, String> debugged = new HashMap<>(small);
        debugged.put("JAVA_TOOL_OPTIONS", Debugger.OPTIONS);
        for (KillPoint point : KillPoint.values()) {
            try (Child server = serve(debugged)) {
                killAt(point, server);
            }
            Left left = left(value);
            assertThat(left).as("after a kill " + point).isEqualTo(point.left);
            if (point == KillPoint.BETWEEN_PARTS) {
                check();
            }
            try (Child server = serve(small)) {
                List<Value.Struct> groups = server.http()
                        .require("SELECT n, count(*) AS documents FROM c GROUP BY n")
                        .items();
                assertThat(groups).as("after a kill that left " + left).hasSize(1);
                assertThat(groups.getFirst().get("documents")).isEqualTo(Value.of(UPDATED));
                long found = ((Value.Int) groups.getFirst().get("n")).value();
                assertThat(found).isEqualTo(left == Left.NOTHING ? value : value + 1);
                value = found;
                assertThat(StoreFiles.bulkFiles(folder.resolve("data"))).isEmpty();
            }
        }

        check();
    }

    /** The documents go into the sorted files of a bulk write. After its commit, the change index follows in parts. */
    private enum KillPoint {
        BEFORE_THE_COMMIT(Left.NOTHING),
        BEFORE_THE_PARTS(Left.HALF),
        BETWEEN_PARTS(Left.HALF),
        BEFORE_THE_RESPONSE(Left.ALL);

        final Left left;

        KillPoint(Left left) {
            this.left = left;
        }
    }

    private void killAt(KillPoint point, Child server) throws Exception {
        Debugger debugger = new Debugger(server.pid());
        Thread update = Thread.startVirtualThread(() -> tryUpdate(server.http()));
        debugger.runTo(RocksStorage.class, "ingest", 1);
        assertThat(StoreFiles.bulkFiles(folder.resolve("data"))).hasSizeGreaterThan(1);
        switch (point) {
            case BEFORE_THE_COMMIT -> {}
            case BEFORE_THE_PARTS -> debugger.runTo(RocksStorage.class, "write", 1);
            case BETWEEN_PARTS -> debugger.runTo(RocksStorage.class, "write", 2);
            case BEFORE_THE_RESPONSE -> debugger.runTo(Store.class, "publish", 1);
        }
        server.kill();
        update.join();
    }

    private static void tryUpdate(Endpoint endpoint) {
        try {
            endpoint.execute(UPDATE, Value.Struct.EMPTY);
        } catch (IOException e) {
            assertThat(e).as("the server was killed").isNotNull();
        }
    }

    private Left left(long before) {
        Path store = folder.resolve("data").resolve("demo").resolve("ditto_store");
        try (RocksStorage storage = new RocksStorage(store, Profile.SMALL);
                Snapshot snapshot = storage.snapshot()) {
            if (snapshot.get(new byte[] {'M', 'p'}) != null) {
                return Left.HALF;
            }
            try (Cursor chain = snapshot.scan(new byte[] {'H', 0}, new byte[] {'H', 1}, true)) {
                long head = chain.next() ? chain.key()[chain.key().length - 1] : 0;
                return head > UPDATED / DOCUMENTS_PER_STATEMENT + before ? Left.ALL : Left.NOTHING;
            }
        }
    }
}
