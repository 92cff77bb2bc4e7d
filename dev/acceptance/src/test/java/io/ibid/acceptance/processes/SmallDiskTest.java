package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.PermanentStorageException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.Conversion;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A real file system fills up. Once space is freed, writes and sync resume in the same process, and exactly the
 * acknowledged writes exist.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
@ParameterizedClass
@EnumSource(StoreKind.class)
class SmallDiskTest {
    private static final String FAILED = "SELECT * FROM system:sync_diagnosis WHERE cause = 'storage_failed'";
    private static final String IDS = "SELECT _id FROM things";
    private static final int BULK_FILES = 50;

    @Parameter
    private StoreKind kind;

    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void a_server_and_a_device_resume() throws Exception {
        try (SmallDisk disk = new SmallDisk(folder.resolve("disk"), 16);
                Team team = new Team(folder, disk).with(kind)) {
            Child server = team.server("server");
            Child device =
                    team.peer("device", "--connect", server.peerAddress(), "--subscribe", "SELECT * FROM things");
            List<String> acknowledged = new ArrayList<>();
            for (int round = 0; round < 2; round++) {
                disk.fill(0);
                for (Child member : List.of(server, device)) {
                    assertThat(writeUntilRejected(member, member.name() + round, acknowledged))
                            .contains("the disk is full");
                    team.awaitCount(member, FAILED, 1);
                }
                assertThat(readiness(server)).contains("read-only");

                disk.free();
                for (Child member : List.of(server, device)) {
                    team.awaitCount(member, FAILED, 0);
                    team.awaitCount(member, IDS, acknowledged.size());
                }
                assertThat(readiness(server)).contains("\"ready\"");
            }
            for (Child member : List.of(server, device)) {
                member.http().require(insert("last-" + member.name()));
                acknowledged.add("last-" + member.name());
            }
            team.awaitCount(device, IDS, acknowledged.size());
            server.kill();
            device.kill();
            assertThat(team.peer("device").http().require(IDS).items())
                    .map(row -> ((Value.Text) row.get("_id")).value())
                    .containsExactlyInAnyOrderElementsOf(acknowledged);
        }
    }

    private static String writeUntilRejected(Child member, String prefix, List<String> acknowledged)
            throws IOException {
        for (int i = 0; ; i++) {
            Endpoint.Reply reply = member.http().execute(insert(prefix + "-" + i), Value.Struct.EMPTY);
            if (reply.status() != 200) {
                return reply.error();
            }
            acknowledged.add(prefix + "-" + i);
        }
    }

    private static String insert(String id) {
        return "INSERT INTO things DOCUMENTS ({'_id': '" + id + "', 'text': '" + "x".repeat(20_000) + "'})";
    }

    private static String readiness(Child server) throws IOException, InterruptedException {
        return Endpoint.client()
                .send(HttpRequest.newBuilder(server.http().uri("/ready")).build(), BodyHandlers.ofString())
                .body();
    }

    /** The journal reuses its files, so with a little space left it is a flush or compaction that fails. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void the_storage_resumes_after_a_flush_has_found_the_disk_full(boolean isScratch) throws Exception {
        try (SmallDisk disk = new SmallDisk(folder.resolve("disk"), 128)) {
            Path directory = disk.root().resolve("store");
            int written = 0;
            try (Storage storage =
                    isScratch ? kind.engine().scratch(directory) : kind.engine().open(directory, Profile.SMALL)) {
                while (written < 150) {
                    put(storage, written++);
                }
                disk.fill(3 << 20);
                String failure = "";
                while (failure.isEmpty()) {
                    failure = tryToPut(storage, written);
                    written += failure.isEmpty() ? 1 : 0;
                }
                assertThat(failure).contains("the disk is full");

                disk.free();
                int next = written;
                Wait.until(() -> tryToPut(storage, next).isEmpty()); // RocksDB looks for space every 5 s
                for (int more = 0; more < 100; more++) {
                    put(storage, ++written);
                }
                assertHoldsUpTo(storage, written);
            }
            if (!isScratch) {
                try (Storage storage = kind.engine().open(directory, Profile.SMALL)) {
                    assertHoldsUpTo(storage, written);
                }
            }
        }
    }

    /** The disk fills before the files are written, before their commit, or before their merge. */
    @ParameterizedTest
    @CsvSource({"0, 2000000", "50, 0", "50, 150000", "50, 3000000"})
    @Tag("long")
    void a_bulk_write_on_a_full_disk_leaves_all_or_nothing(int filesBefore, int leftBytes) throws Exception {
        try (SmallDisk disk = new SmallDisk(folder.resolve("disk"), 64)) {
            Path directory = disk.root().resolve("store");
            int written = 0;
            try (Storage storage = kind.engine().open(directory, Profile.SMALL)) {
                put(storage, 0);
                try (BulkWrite bulk = storage.startBulkWrite(Long.MAX_VALUE)) {
                    add(bulk, 1, filesBefore);
                    disk.fill(leftBytes);
                    add(bulk, filesBefore + 1, BULK_FILES);
                    bulk.commit();
                    written = BULK_FILES;
                } catch (IbidException e) {
                    assertThat(e).hasMessageContaining("the disk is full");
                }
                while (tryToPutInBulk(storage, written + 1)) {
                    written++;
                }
                assertHoldsUpTo(storage, written);

                disk.free();
                int next = ++written;
                Wait.until(() -> tryToPutInBulk(storage, next));
                put(storage, ++written);
            }
            try (Storage storage = kind.engine().open(directory, Profile.SMALL)) {
                assertHoldsUpTo(storage, written);
            }
        }
    }

    @Test
    void a_conversion_without_enough_space_changes_nothing() throws Exception {
        try (SmallDisk disk = new SmallDisk(folder.resolve("disk"), 64)) {
            Path database = disk.root().resolve("t");
            StoreKind other = kind == StoreKind.ROCKSDB ? StoreKind.SORTED_FILES : StoreKind.ROCKSDB;
            // The lock resolves links, and so looks for the folder outside the disk's namespace.
            Files.createDirectories(disk.mountPoint().resolve("t"));
            DatabaseOptions options = kind.chosenIn(DatabaseOptions.peer(database, "t"));
            DatabaseDirectory.lock(options).close();
            try (Storage storage = open(options)) {
                for (int number = 0; number <= 30; number++) {
                    put(storage, number);
                }
            }
            for (long freeBytes : new long[] {0, 40_000, 1_000_000, 2_900_000}) {
                disk.fill(freeBytes);
                assertThatThrownBy(() -> Conversion.run(options, other))
                        .isInstanceOf(IbidException.class)
                        .hasMessageFindingMatch("the disk is full|No space left");
                assertThat(StoreKind.of(database)).isEqualTo(kind);
                assertThat(database.resolve("ibid_staged")).doesNotExist();
                disk.free();
            }
            assertThat(Conversion.run(options, other)).isEqualTo(kind);
            try (Storage storage = open(options)) {
                assertHoldsUpTo(storage, 30);
            }
        }
    }

    /** The bulk write follows a batch in the journal, which its commit must flush. */
    private static boolean tryToPutInBulk(Storage storage, int number) {
        try {
            put(storage, 0);
            try (BulkWrite bulk = storage.startBulkWrite(Long.MAX_VALUE)) {
                add(bulk, number, number);
                bulk.commit();
            }
            return true;
        } catch (IbidException e) {
            assertThat(e).isNotInstanceOf(PermanentStorageException.class).hasMessageContaining("the disk is full");
            return false;
        }
    }

    /** One file for each number. They overlap, so that they must be merged. */
    private static void add(BulkWrite bulk, int first, int last) {
        for (int number = first; number <= last; number++) {
            Batch batch = new Batch();
            batch.put(new byte[0], new byte[0]);
            batch.put(key(number), new byte[100_000]);
            bulk.add(batch);
        }
    }

    private static Storage open(DatabaseOptions options) {
        return DatabaseDirectory.engine(options)
                .open(options.directory().resolve(DatabaseDirectory.STORE), Profile.SMALL);
    }

    private static String tryToPut(Storage storage, int number) {
        try {
            put(storage, number);
            return "";
        } catch (IbidException e) {
            return e.getMessage();
        }
    }

    private static void put(Storage storage, int number) {
        Batch batch = new Batch();
        batch.put(key(number), new byte[100_000]);
        storage.write(batch);
        storage.sync();
    }

    /** The keys of all SST files overlap, so that compactions rewrite them. */
    private static byte[] key(int number) {
        return ByteBuffer.allocate(5).put((byte) (number % 7)).putInt(number).array();
    }

    private static void assertHoldsUpTo(Storage storage, int last) {
        try (Snapshot snapshot = storage.snapshot()) {
            for (int number = 0; number <= last; number++) {
                assertThat(snapshot.get(key(number))).as("value %s", number).hasSize(100_000);
            }
            assertThat(snapshot.get(key(last + 1))).isNull();
        }
    }

    @Test
    @Tag("long")
    void a_device_that_has_filled_its_disk_recovers_by_eviction_alone() throws Exception {
        try (SmallDisk disk = new SmallDisk(folder.resolve("disk"), 64)) {
            Files.createDirectories(disk.mountPoint().resolve("t"));
            try (OpenDatabase database = OpenDatabase.open(
                    kind.chosenIn(DatabaseOptions.peer(disk.root().resolve("t"), "t")))) {
                int count = 0;
                while (tryToInsert(database, count)) {
                    count++;
                }
                assertThat(database.isReadOnly()).isTrue();

                database.execute("EVICT FROM things WHERE n % 2 = 0", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                        .close();
                for (int more = 0; more < count / 3; more++) {
                    int number = count + more;
                    Wait.until(() -> tryToInsert(database, number));
                }
                try (Execution all = database.execute(IDS, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
                    assertThat(all.rest()).hasSize(count / 2 + count / 3);
                }
            }
        }
    }

    private static boolean tryToInsert(OpenDatabase database, int number) {
        Value.Struct arguments = Value.Struct.builder()
                .put("n", Value.of(number))
                .put("text", Value.of("x".repeat(20_000)))
                .build();
        try {
            database.execute(
                            "INSERT INTO things DOCUMENTS ({'n': :n, 'text': :text})",
                            arguments,
                            ExecuteOptions.FLEXIBLE)
                    .close();
            return true;
        } catch (IbidException e) {
            assertThat(e).hasMessageContaining("the disk is full");
            return false;
        }
    }
}
