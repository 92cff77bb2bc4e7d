package io.ibid.bridge.calls;

import static io.ibid.bridge.calls.Devices.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.OpenOptions;
import io.ibid.testkit.Wait;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The opening and closing of a host, and its threads. */
@Tag("slow")
class CallHostTest {
    private static final String OBSERVE_CARS = "{'query': 'SELECT _id FROM cars'}";

    @TempDir
    private Path folder;

    private TestClient open(String name, Value.Struct options) {
        return new TestClient(folder.resolve(name), options);
    }

    @Test
    @Tag("slow")
    void longQueriesOfOtherClientsDelayNoWrite() {
        try (TestClient till = open("till", Value.Struct.EMPTY)) {
            String documents = IntStream.range(0, 1_000)
                    .mapToObj(n -> "({`n`: " + n + "})")
                    .collect(Collectors.joining(", "));
            execute(till, "INSERT INTO many DOCUMENTS " + documents);
            String slow = "SELECT COUNT(*) FROM many WHERE ANY a IN split(repeat(',', 2000 + n), ',') SATISFIES"
                    + " ANY b IN split(repeat(',', 2000 + n), ',') SATISFIES b = 'x' END END";
            List<TestClient.Sent> queries = IntStream.range(
                            0, DatabaseOptions.peer(null, "shop").workers() + 1)
                    .mapToObj(n ->
                            till.send("reader " + n, "store.execute", Value.Struct.EMPTY.with("query", Value.of(slow))))
                    .toList();

            assertThat(((Value.Struct) execute(till, "INSERT INTO cars DOCUMENTS ({`_id`: 1})")).get("commit"))
                    .isInstanceOf(Value.Int.class);
            assertThat(queries).noneMatch(TestClient.Sent::hasEnded);
            queries.forEach(TestClient.Sent::cancel);
        }
    }

    @Test
    void anObserverFinishesOnePatchBeforeItBeginsTheNext() {
        try (TestClient till = open("till", Value.Struct.EMPTY)) {
            execute(till, "INSERT INTO cars DOCUMENTS ({`_id`: 1})");
            List<Value> bases = new CopyOnWriteArrayList<>();
            Semaphore pause = new Semaphore(0);
            TestClient.Sent slow = till.send("a", "store.observe", TestClient.json(OBSERVE_CARS), patch -> {
                bases.add(((Value.Struct) patch).get("base"));
                if (bases.size() == 1) {
                    pause.acquireUninterruptibly(); // as a busy machine pauses any thread
                }
            });
            try {
                Wait.until("the first patch is sent", () -> !bases.isEmpty());
                execute(till, "INSERT INTO cars DOCUMENTS ({`_id`: 2})");
                till.send("store.next", "{'observer': " + slow.id + "}").reply();
                List<Value> later = new CopyOnWriteArrayList<>();
                till.send("a", "store.observe", TestClient.json(OBSERVE_CARS), later::add);
                Wait.until("a later observer has its result", () -> !later.isEmpty());
            } finally {
                pause.release();
            }
            Wait.until("the second patch is sent", () -> bases.size() == 2);
            assertThat(bases).containsExactly(Value.of(0), Value.of(1));
        }
    }

    @Test
    void aSharedKeyMayBeTheBytesOfItsTextOrOfItsDer() {
        String pem = SharedKey.generatePem();
        byte[] der = Base64.getMimeDecoder().decode(pem.replaceAll("-----[A-Z ]+-----", ""));
        for (byte[] key : List.of(pem.getBytes(StandardCharsets.US_ASCII), der)) {
            Value.Struct connect = Value.Struct.EMPTY.with("privateKey", new Value.Binary(key));
            try (TestClient till = open("till", Value.Struct.EMPTY.with("connect", connect))) {
                assertThat(till.host().database().sync().hasCredential()).isTrue();
            }
        }
    }

    private static Value.Struct metadata(String json) {
        return Value.Struct.EMPTY.with("metadataJson", Value.of(json));
    }

    private static String nested(int levels) {
        return "{\"a\":".repeat(levels) + 1 + "}".repeat(levels);
    }

    private static String sized(int bytes) {
        return "{\"a\":\"" + "x".repeat(bytes - 8) + "\"}";
    }

    @Test
    void peerMetadataIsBoundedInSizeAndDepth() {
        try (TestClient till = open("till", Value.Struct.EMPTY)) {
            till.send("a", "presence.set", metadata(sized(4_096))).reply();
            assertThat(till.send("a", "presence.set", metadata(sized(4_097)))
                            .error()
                            .get("code"))
                    .isEqualTo(Value.of("presence/metadata-too-large"));
            till.send("a", "presence.set", metadata(nested(253))).reply();
            assertThat(Json.write(till.send("presence.graph", "{}").reply())).contains(nested(253));
            till.send("a", "presence.set", metadata(nested(256))).reply();
            assertThat(Json.write(till.send("presence.graph", "{}").reply())).contains("\"peerMetadata\":{}");
            assertThat(till.send("a", "presence.set", metadata(nested(257)))
                            .error()
                            .get("code"))
                    .isEqualTo(Value.of("presence/metadata-invalid"));
        }
    }

    @Test
    void anotherVersionOfTheCallsIsRejectedWithBothVersions() {
        byte[] options = Cbor.encode(TestClient.json("{'callsVersion': 99, 'databaseID': 'shop'}"));
        assertThatThrownBy(() -> CallHost.open(OpenOptions.decode(options), (client, id, kind, cbor) -> {}))
                .hasMessageContainingAll("version 99", "version " + Calls.VERSION);
    }

    @Test
    void tabsSyncUntilTheLastOneHasStoppedOrLeft() {
        try (TestClient till = open("till", Value.Struct.EMPTY.with("hasTabs", Value.TRUE))) {
            for (String tab : List.of("a", "b")) {
                String config = "{'connect': {'tcpServers': ['127.0.0.1:" + (tab.equals("a") ? 1 : 2) + "']}}";
                till.send(tab, "transports.set", TestClient.json(config));
                till.send(tab, "sync.start", Value.Struct.EMPTY);
            }
            till.send("a", "sync.stop", Value.Struct.EMPTY);
            assertThat(till.send("sync.isActive", "{}").reply()).isEqualTo(Value.TRUE);
            assertThat(till.send("transports.get", "{}").reply().toString()).contains("127.0.0.1:1", "127.0.0.1:2");

            till.connection.disconnect("b");
            assertThat(till.send("sync.isActive", "{}").reply()).isEqualTo(Value.FALSE);
            assertThat(till.send("transports.get", "{}").reply().toString()).doesNotContain("127.0.0.1:2");
        }
    }

    @Test
    void closingEndsOnlyAfterTheLastCallback() {
        Path directory = folder.resolve("till");
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        CompletableFuture<Boolean> resume = new CompletableFuture<>();
        CompletableFuture<Boolean> closedAfterCallback = new CompletableFuture<>();
        AtomicBoolean hasReturned = new AtomicBoolean();
        Value.Struct options = Value.Struct.EMPTY
                .with("callsVersion", Value.of(Calls.VERSION))
                .with("databaseID", Value.of("shop"))
                .with("directory", Value.of(directory.toString()));
        CallHost host = CallHost.open(OpenOptions.checked(options), (client, id, kind, cbor) -> {
            entered.complete(true);
            hasReturned.set(resume.join());
        });
        host.execute(calls -> calls.start("a", 1, "store.observe", Cbor.encode(TestClient.json(OBSERVE_CARS))));
        Wait.until("the observer's thread is in the callback", entered::isDone);

        host.close(() -> closedAfterCallback.complete(hasReturned.get()));
        Wait.until("the directory is unlocked", () -> canOpen(directory));
        resume.complete(true);
        Wait.until("the database has closed", closedAfterCallback::isDone);
        assertThat(closedAfterCallback).isCompletedWithValue(true);
    }

    private static boolean canOpen(Path directory) {
        try {
            new TestClient(directory, Value.Struct.EMPTY).close();
            return true;
        } catch (IbidException locked) {
            return false;
        }
    }

    @Test
    void closingCompletesTheStartedWritesAndRollsBackATransaction() {
        try (TestClient till = open("till", Value.Struct.EMPTY)) {
            Value token =
                    till.send("b", "transaction.begin", Value.Struct.EMPTY).reply();
            till.send(
                    "b",
                    "transaction.execute",
                    TestClient.json(
                            "{'query': 'INSERT INTO cars DOCUMENTS ({})', 'transaction': " + Json.write(token) + "}"));
            for (int i = 0; i < 50; i++) {
                till.send("store.execute", "{'query': 'INSERT INTO cars DOCUMENTS ({})'}");
            }
        }
        try (TestClient till = open("till", Value.Struct.EMPTY)) {
            assertThat(Json.write(execute(till, "SELECT COUNT(*) AS n FROM cars")))
                    .contains("{\"n\":50}");
        }
    }
}
