package io.ibid.bridge.calls;

import static io.ibid.bridge.calls.Devices.execute;
import static io.ibid.bridge.calls.Devices.field;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.OpenOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls that need no database. This thread is their loop, and also does their blocking work. */
@Tag("slow")
class ProcessCallsTest {
    private final Map<Long, List<Value>> messages = new ConcurrentHashMap<>();
    private final Calls calls =
            new Calls((client, id, kind, cbor) -> messagesOf(id).add(Cbor.decode(cbor)));
    private long lastId;

    @TempDir
    private Path folder;

    ProcessCallsTest() {
        ProcessCalls.register(
                calls,
                (work, done) -> {
                    try {
                        work.run();
                        done.accept(null);
                    } catch (IbidException e) {
                        done.accept(e);
                    }
                },
                directory -> {});
    }

    @AfterEach
    void restoreTheLog() {
        call("log.set", "{'isEnabled': true, 'minimumLevel': 'Info', 'file': ''}");
        calls.cancelAll();
    }

    private List<Value> messagesOf(long id) {
        return messages.computeIfAbsent(id, unused -> new CopyOnWriteArrayList<>());
    }

    private List<Value> send(String method, Value arguments) {
        calls.start("a", ++lastId, method, Cbor.encode(arguments));
        return messagesOf(lastId);
    }

    private Value call(String method, Value arguments) {
        return send(method, arguments).getFirst();
    }

    private Value call(String method, String arguments) {
        return call(method, TestClient.json(arguments));
    }

    private static Value.Struct with(String name, Value value) {
        return Value.Struct.EMPTY.with(name, value);
    }

    private static Value.Struct withPath(String name, Path path) {
        return with(name, Value.of(path.toString()));
    }

    private static String code(Value error) {
        return ((Value.Text) field(error, "code")).value();
    }

    @Test
    void jsonKeepsLargeIntegersAndTellsFloatsFromIntegers() {
        String json = "{\"a\":1.0,\"b\":1,\"c\":9223372036854775807}";
        Value cbor = call("json.parse", with("json", Value.of(json)));

        assertThat(call("json.write", with("cbor", cbor))).isEqualTo(Value.of(json));
        assertThat(code(call("json.parse", "{'json': '{'}"))).isEqualTo("validation/invalid-json");
        assertThat(code(call("json.write", with("cbor", new Value.Binary(new byte[] {(byte) 0x82})))))
                .isEqualTo("validation/invalid-cbor");
    }

    private static Value rows(String... documents) {
        ByteWriter rows = new ByteWriter();
        for (String document : documents) {
            byte[] cbor = Cbor.encode(TestClient.json(document));
            rows.fixed32(cbor.length).bytes(cbor);
        }
        return new Value.Binary(rows.toByteArray());
    }

    @Test
    void twoResultsAreComparedByTheirIds() {
        Value before = rows("{'_id': 1}", "{'_id': 2}", "{'_id': 3}", "{'_id': 4}");
        Value after = rows("{'_id': 2, 'n': 1}", "{'_id': 3}", "{'_id': 1}", "{'_id': 5}");

        assertThat(call("results.diff", with("before", before).with("after", after)))
                .isEqualTo(TestClient.json("{'insertions': [3], 'deletions': [3], 'updates': [0], 'moves': [[0, 2]]}"));
        Value truncated = new Value.Binary(new byte[] {0, 0, 0, 9, 1});
        assertThat(Json.write(call("results.diff", with("before", before).with("after", truncated))))
                .contains("validation/invalid", "`after`");
    }

    @Test
    void aComparisonNeedsOnlyTheLengthOfASharedRun() {
        byte[] row = ((Value.Binary) rows("{'_id': 1}")).bytes();
        Value.Struct request = with(
                "before",
                new Value.Binary(new ByteWriter().bytes(row).fixed32(-9_000).toByteArray()));
        IntFunction<Value> diff = length -> call(
                "results.diff",
                request.with(
                        "after",
                        new Value.Binary(
                                new ByteWriter().fixed32(length).bytes(row).toByteArray())));

        assertThat(diff.apply(-9_000))
                .isEqualTo(TestClient.json("{'insertions': [], 'deletions': [], 'updates': [], 'moves': [[0, 9000]]}"));
        assertThat(Json.write(diff.apply(-8))).contains("validation/invalid", "the same runs");
        assertThat(Json.write(diff.apply(Integer.MIN_VALUE))).contains("validation/invalid", "at most");
    }

    @Test
    void theLogPassesOnlyTheEnabledLinesThatReachItsLevel() {
        List<Value> lines = send("log.observe", Value.Struct.EMPTY);
        Path file = folder.resolve("app.log");
        call("log.set", withPath("file", file).with("minimumLevel", Value.of("Warning")));
        call("log.write", "{'level': 'Info', 'message': 'app: too low'}");
        call("log.write", "{'level': 'Warning', 'message': 'app: shown'}");
        call("log.set", "{'isEnabled': false}");
        call("log.write", "{'level': 'Error', 'message': 'app: disabled'}");

        assertThat(lines)
                .filteredOn(line -> Json.write(line).contains("app: "))
                .containsExactly(TestClient.json("{'level': 'Warning', 'message': 'app: shown'}"));
        assertThat(file).content().contains("app: shown").doesNotContain("app: too low", "app: disabled");
        assertThat(call("log.get", "{}")).isEqualTo(TestClient.json("{'isEnabled': false, 'minimumLevel': 'Warning'}"));
        assertThat(code(call("log.set", "{'minimumLevel': 'Loud'}"))).isEqualTo("validation/invalid");
    }

    @Test
    void theLogOfAnOpenDatabaseIsExportedToANewFile() throws IOException {
        Path file = folder.resolve("log.jsonl.gz");
        try (TestClient till = new TestClient(folder.resolve("till"), Value.Struct.EMPTY)) {
            call("log.write", "{'level': 'Debug', 'message': 'kept'}");
            assertThat(call("log.export", withPath("path", file))).isEqualTo(Value.of(Files.size(file)));
            assertThat(code(call("log.export", withPath("path", file)))).isEqualTo("io/already-exists");
            assertThat(call("process.trimMemory", "{}")).isEqualTo(Value.NULL);
            assertThat(field(execute(till, "SELECT * FROM cars"), "rows")).isEqualTo(Value.Array.EMPTY);
        }
    }

    private static Value key(int filling) {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) filling);
        return new Value.Binary(key);
    }

    @Test
    void aClosedDatabaseIsEncryptedGetsAnotherKeyAndIsDeleted() {
        Path directory = folder.resolve("till");
        Value.Struct database = withPath("directory", directory).with("databaseID", Value.of("shop"));
        try (TestClient till = new TestClient(directory, Value.Struct.EMPTY)) {
            execute(till, "INSERT INTO cars DOCUMENTS ({})");
            assertThat(code(call("database.delete", database))).isEqualTo("store/persistence-directory-locked");
        }

        assertThat(call("database.changeKey", database.with("newKey", key(1)))).isEqualTo(Value.NULL);
        assertThat(call(
                        "database.changeKey",
                        database.with("encryptionKey", key(1)).with("newKey", key(2))))
                .isEqualTo(Value.NULL);
        assertThatThrownBy(() -> new TestClient(directory, with("encryptionKey", key(1))).close())
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.ENCRYPTION_KEY_INVALID));
        try (TestClient till = new TestClient(directory, with("encryptionKey", key(2)))) {
            Devices.awaitCars(till, 1);
        }

        assertThat(call("database.delete", database)).isEqualTo(Value.NULL);
        assertThat(directory).doesNotExist();
    }

    @Test
    void defaultAndRelativeDirectoriesLieInTheRootThatTheApplicationSets() {
        Value before = field(call("process.info", "{}"), "rootDirectory");
        try {
            call("process.setRootDirectory", withPath("path", folder));
            Value.Struct shop = with("databaseID", Value.of("shop"));
            assertThat(Folders.of(new OpenOptions(shop))).isEqualTo(folder.resolve("ditto-shop"));
            assertThat(Folders.of(new OpenOptions(shop.with("directory", Value.of("till")))))
                    .isEqualTo(folder.resolve("till"));
            assertThat(code(call("process.setRootDirectory", "{'path': 'relative'}")))
                    .isEqualTo("validation/invalid");
        } finally {
            call("process.setRootDirectory", with("path", before));
        }
    }
}
