package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Files that a disk or a person has corrupted: errors name the damaged data, and the undamaged data is still served.
 */
@Tag("slow")
@ParameterizedClass
@EnumSource(StoreKind.class)
class DamageTest {
    private static final int DOCUMENTS = 40;
    private static final String NEEDLE = "needle-in-the-haystack";

    @Parameter
    private StoreKind kind;

    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void a_flipped_bit_in_a_table_file_fails_only_its_readers() throws Exception {
        Path data = folder.resolve("data");
        try (OpenDatabase database =
                OpenDatabase.open(kind.chosenIn(DatabaseOptions.server(data.resolve("demo"), "demo")))) {
            fill(database, "damaged");
            fill(database, "things");
        }
        assertThat(check(data).code()).isZero();
        Path table = StoreFiles.tables(data).getFirst();
        StoreFiles.flipBit(table, NEEDLE + "-damaged");

        Child.Ended check = check(data);
        assertThat(check.code()).isEqualTo(1);
        assertThat(check.out() + check.err()).contains(table.getFileName().toString());
        try (Child server = serve(data)) {
            Endpoint.Reply reply = server.http().execute("SELECT * FROM damaged", Value.Struct.EMPTY);
            assertThat(reply.status()).isEqualTo(500);
            assertThat(reply.error())
                    .contains("damaged")
                    .contains(table.getFileName().toString());
            assertThat(server.http().require("SELECT * FROM things").items()).hasSize(DOCUMENTS);
            takesWritesOrSaysWhyNot(server, table);
            Endpoint.Reply update = server.http().execute("UPDATE damaged SET seen = true", Value.Struct.EMPTY);
            assertThat(update.status()).isEqualTo(500);
            assertThat(update.error()).contains(table.getFileName().toString());
            peersGetWhatIsWhole(server, table);
            assertThat(server.isAlive()).isTrue();
        }
    }

    /**
     * A remote peer receives the undamaged data even if it also subscribes to the damaged data, which is reported to
     * it.
     */
    private void peersGetWhatIsWhole(Child server, Path table) throws Exception {
        try (Child modest = peer("modest", server, "things");
                Child greedy = peer("greedy", server, "damaged")) {
            awaitThings(modest);
            server.awaitLog("cannot be served: cannot read the store");
            assertThat(lastError(greedy)).contains("cannot read its own store");
            assertThat(greedy.http().require("SELECT * FROM damaged").items()).isEmpty();
            takesWritesOrSaysWhyNot(server, table);
            assertThat(things(server)).isGreaterThanOrEqualTo(DOCUMENTS);
            assertThat(things(modest)).isGreaterThanOrEqualTo(DOCUMENTS);
        }
    }

    private static String lastError(Child child) {
        return Wait.until(
                () -> child.http()
                        .require("SELECT last_error FROM system:sync_peers")
                        .body(),
                peers -> peers.contains("cannot"));
    }

    /** The storage stops all writes if it finds the damage during a compaction. */
    private static void takesWritesOrSaysWhyNot(Child server, Path table) throws Exception {
        Endpoint.Reply insert =
                server.http().execute("INSERT INTO things DOCUMENTS ({'new': true})", Value.Struct.EMPTY);
        if (insert.status() != 200) {
            assertThat(insert.error()).contains(table.getFileName().toString());
        }
    }

    private static void awaitThings(Child child) {
        Wait.explained(child::log).untilValue(() -> things(child), count -> count >= DOCUMENTS);
    }

    private static int things(Child child) throws Exception {
        return child.http().require("SELECT * FROM things").items().size();
    }

    private Child peer(String name, Child server, String collection) throws Exception {
        return Child.start(
                name,
                folder,
                "peer",
                "--data",
                folder.resolve(name).toString(),
                "--http",
                "127.0.0.1:0",
                "--connect",
                server.peerAddress(),
                "--subscribe",
                "SELECT * FROM " + collection,
                "--api-key",
                Child.API_KEY);
    }

    @Test
    @Tag("long")
    void a_flipped_bit_in_the_log_is_reported_with_its_file() throws Exception {
        Path data = folder.resolve("data");
        try (Child server = serve(data)) {
            for (int i = 0; i < DOCUMENTS; i++) {
                server.http()
                        .require("INSERT INTO things DOCUMENTS ({'_id': " + i + ", 'text': '" + NEEDLE + i + ".'})");
            }
            server.kill();
        }
        assertThat(StoreFiles.logBytes(data))
                .as("a killed process leaves its log")
                .isPositive();
        Path log = StoreFiles.logs(data).getLast();
        StoreFiles.flipBit(log, NEEDLE); // the first that no block's header cuts in two

        Child.Ended check = check(data);
        assertThat(check.code()).isEqualTo(1);
        assertThat(check.out() + check.err()).contains(log.getFileName().toString());
        Child.Ended serve =
                Child.run(folder, "serve", "--data", data.toString(), "--http", "127.0.0.1:0", "--peer", "127.0.0.1:0");
        assertThat(serve.code()).isEqualTo(1);
        assertThat(serve.out()).isEmpty();
        assertThat(serve.err()).startsWith("error: ").contains(log.getFileName().toString());
    }

    @Test
    @Tag("long")
    void every_command_refuses_a_folder_of_an_unknown_format() throws Exception {
        Path data = folder.resolve("data");
        OpenDatabase.open(kind.chosenIn(DatabaseOptions.server(data.resolve("demo"), "demo")))
                .close();
        Path marker = data.resolve("demo/ibid_format");
        Files.writeString(marker, "ibid directory 99\ndemo\n");
        for (String[] command : new String[][] {
            {"serve", "--data", data.toString(), "--http", "127.0.0.1:0", "--peer", "127.0.0.1:0"},
            {"check", "--data", data.toString()}
        }) {
            Child.Ended ended = Child.run(folder, command);
            assertThat(ended.code()).isEqualTo(1);
            assertThat(ended.out()).isEmpty();
            assertThat(ended.err())
                    .startsWith("error: ")
                    .contains(data.resolve("demo").toString())
                    .contains("ibid directory 99")
                    .contains("ibid directory 1");
        }
        assertThat(marker).hasContent("ibid directory 99\ndemo\n");
    }

    private static void fill(OpenDatabase database, String collection) {
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < DOCUMENTS; i++) {
            // Noise does not compress, so its characters appear unchanged in the file.
            String noise = random.ints(2_000, 'A', 'z' + 1)
                    .filter(Character::isLetter)
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
            String text = i == DOCUMENTS / 2 ? noise + NEEDLE + "-" + collection + noise : noise;
            Value.Struct arguments = Value.Struct.builder()
                    .put("id", Value.of((long) i))
                    .put("text", Value.of(text))
                    .build();
            database.execute(
                            "INSERT INTO " + collection + " DOCUMENTS ({'_id': :id, 'text': :text})",
                            arguments,
                            ExecuteOptions.FLEXIBLE)
                    .close();
        }
    }

    private Child serve(Path data) throws Exception {
        return Child.start(
                "server",
                folder,
                Map.of(StoreKind.VARIABLE, kind.toString()),
                "serve",
                "--data",
                data.toString(),
                "--http",
                "127.0.0.1:0",
                "--peer",
                "127.0.0.1:0",
                "--api-key",
                Child.API_KEY);
    }

    private Child.Ended check(Path data) throws Exception {
        return Child.run(folder, "check", "--data", data.toString());
    }
}
