package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.testkit.Wait;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A first sync goes straight into sorted files. Its receiver is killed meanwhile, or finds its disk full. */
@Tag("long")
class FirstSyncFaultsTest {
    private static final int DOCUMENTS = 4_000;
    private static final int DOCUMENT_BYTES = 3_000;
    private static final int DOCUMENTS_PER_STATEMENT = 500;
    private static final String COUNT = "SELECT count(text) AS n FROM things";
    private static final String FAILED = "SELECT * FROM system:sync_diagnosis WHERE cause = 'storage_failed'";

    private static Team team;
    private static Child server;

    @TempDir
    private Path folder;

    @BeforeAll
    static void loadServer(@TempDir Path serverFolder) throws IOException {
        team = new Team(serverFolder);
        server = team.server("server");
        Value document = Value.Struct.builder()
                .put("text", Value.of("x".repeat(DOCUMENT_BYTES)))
                .build();
        Value.Struct arguments = Value.Struct.builder()
                .put(
                        "rows",
                        new Value.Array(Stream.generate(() -> document)
                                .limit(DOCUMENTS_PER_STATEMENT)
                                .toList()))
                .build();
        for (int loaded = 0; loaded < DOCUMENTS; loaded += DOCUMENTS_PER_STATEMENT) {
            assertThat(server.http()
                            .execute("INSERT INTO things DOCUMENTS (:rows)", arguments)
                            .status())
                    .isEqualTo(200);
        }
    }

    @AfterAll
    static void stopServer() {
        team.close();
    }

    @ParameterizedTest
    @CsvSource({"ROCKSDB, STRICT", "ROCKSDB, PROGRESSIVE", "SORTED_FILES, STRICT", "SORTED_FILES, PROGRESSIVE"})
    void a_first_sync_survives_kills_without_losing_a_write(StoreKind store, String mode) throws Exception {
        Path data = folder.resolve("data");
        int kills = 3;
        for (int kill = 1; kill <= kills; kill++) {
            try (Child device = device(List.of(), data, store, mode)) {
                if (mode.equals("STRICT")) {
                    assertThat(count(device)).isIn(0L, (long) DOCUMENTS);
                }
                device.http().require("INSERT INTO notes DOCUMENTS ({'kill': " + kill + "})");
                subscribe(device);
                long enough = (long) DOCUMENTS * DOCUMENT_BYTES * kill / kills;
                Wait.explained(device::log)
                        .everyMs(1)
                        .untilTrue(() -> bytes(data.resolve("demo/ditto_store").toFile()) >= enough);
                device.kill();
            }
        }
        try (Child device = device(List.of(), data, store, mode)) {
            assertThat(device.http().require("SELECT * FROM notes").items()).hasSize(kills);
            subscribe(device);
            Wait.explained(device::log).untilTrue(() -> count(device) == DOCUMENTS);
            device.kill();
        }
        Child.Ended check = Child.run(folder, "check", "--data", data.toString());
        assertThat(check.code()).as(check.out() + check.err()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"ROCKSDB, STRICT", "ROCKSDB, PROGRESSIVE", "SORTED_FILES, STRICT", "SORTED_FILES, PROGRESSIVE"})
    void a_first_sync_completes_once_a_full_disk_has_space(StoreKind store, String mode) throws Exception {
        try (SmallDisk disk = new SmallDisk(folder.resolve("disk"), 96);
                Child device = device(disk.launcher(), disk.mountPoint().resolve("data"), store, mode)) {
            disk.fill((long) DOCUMENTS * DOCUMENT_BYTES * 9 / 10);
            subscribe(device);
            Wait.explained(device::log)
                    .untilTrue(() -> !device.http().require(FAILED).items().isEmpty());
            assertThat(count(device)).isLessThan(mode.equals("STRICT") ? 1 : DOCUMENTS);

            disk.free();
            Wait.explained(device::log).untilTrue(() -> count(device) == DOCUMENTS);
            device.http().require("INSERT INTO notes DOCUMENTS ({'after': true})");
        }
    }

    private Child device(List<String> launcher, Path data, StoreKind store, String mode) throws IOException {
        List<String> prepared = new ArrayList<>(launcher);
        prepared.addAll(List.of(
                "env", StoreKind.VARIABLE + "=" + store, "DITTO_INITIAL_SYNC=" + mode, "DITTO_UNIT_BYTES_MAX=1048576"));
        return Child.startWith(
                prepared,
                "device",
                folder,
                "peer",
                "--data",
                data.toString(),
                "--http",
                "127.0.0.1:0",
                "--api-key",
                Child.API_KEY,
                "--connect",
                server.peerAddress());
    }

    private static void subscribe(Child device) throws IOException {
        device.http().require("INSERT INTO system:sync_subscriptions DOCUMENTS ({'query': 'SELECT * FROM things'})");
    }

    private static long count(Child device) throws IOException {
        return Team.number(device.http().require(COUNT).items().getFirst(), "n");
    }

    private static long bytes(File directory) {
        return Stream.of(directory.listFiles()).mapToLong(File::length).sum();
    }
}
