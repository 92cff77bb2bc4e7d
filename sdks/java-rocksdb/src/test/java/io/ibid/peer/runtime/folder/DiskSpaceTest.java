package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.runtime.OpenDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Disk space comes back without further writes. */
@Tag("slow")
@ParameterizedClass
@EnumSource(StoreKind.class)
class DiskSpaceTest {
    private static final int DOCUMENTS = 300;
    private static final int BODY_BYTES = 20_000;

    private static final Tuning SOON = Tuning.production()
            .with(DiskThreshold.MEMTABLE_BYTES, 512 << 10)
            .with(DiskThreshold.SST_FILE_BYTES, 512 << 10)
            .with(DiskThreshold.RECLAIM_MIN_BYTES, 256 << 10)
            .with(DiskThreshold.RECLAIM_SAMPLE_BYTES, 8 << 10)
            .with(DiskThreshold.RECLAIM_DELAY_MS, 100);

    @Parameter
    private StoreKind kind;

    @TempDir
    private Path folder;

    private OpenDatabase open() {
        return OpenDatabase.open(kind.chosenIn(DatabaseOptions.peer(folder, "t")));
    }

    @Test
    void after_each_kind_of_removal() throws Exception {
        try (Tuning.Scope scope = SOON.install();
                OpenDatabase database = open()) {
            for (String removal :
                    new String[] {"EVICT FROM %s WHERE true", "DELETE FROM %s WHERE true", "UPDATE %s SET body = ''"}) {
                String collection = removal.substring(0, 2) + "c";
                Folders.fill(database, collection, DOCUMENTS, BODY_BYTES);
                assertThat(Folders.bytes(folder)).isGreaterThan(DOCUMENTS * BODY_BYTES);
                Folders.run(database, removal.formatted(collection));
                Folders.awaitAtMost(folder, DOCUMENTS * BODY_BYTES / 5);
            }
        }
    }

    @Test
    void after_a_dropped_index() throws Exception {
        try (Tuning.Scope scope = SOON.install();
                OpenDatabase database = open()) {
            Folders.fill(database, "c", 2_000, 1_000);
            Folders.run(database, "CREATE INDEX i ON c (body)");
            assertThat(Folders.bytes(folder)).isGreaterThan(4_000_000);
            Folders.run(database, "DROP INDEX i ON c");
            Folders.awaitAtMost(folder, 2_900_000);
        }
    }

    @Test
    void after_a_compaction_that_reads_have_spanned() throws Exception {
        try (Tuning.Scope scope = SOON.install();
                Storage storage = kind.engine().open(folder, Profile.SMALL)) {
            Batch removals = new Batch();
            for (byte key = 0; key < 100; key++) {
                Batch batch = new Batch();
                batch.put(new byte[] {key}, new byte[50_000]);
                storage.write(batch);
                removals.remove(new byte[] {key});
            }
            storage.write(removals);
            storage.sync();
            try (Snapshot snapshot = storage.snapshot()) {
                long endMs = System.currentTimeMillis() + 500;
                while (System.currentTimeMillis() < endMs) {
                    assertThat(snapshot.weight(new byte[] {0}, new byte[] {100}))
                            .isNotNegative();
                }
            }
            Folders.awaitAtMost(folder, 900_000);
        }
    }

    @Test
    void of_a_journal_whose_fsync_comes_after_the_timer_of_its_write() throws Exception {
        try (Tuning.Scope scope =
                        SOON.with(DiskThreshold.MEMTABLE_BYTES, 8 << 20).install();
                Storage storage = kind.engine().open(folder, Profile.SMALL)) {
            Batch batch = new Batch();
            batch.put(new byte[] {1}, new byte[600_000]);
            storage.write(batch);
            Thread.sleep(500); // a slow disk
            storage.sync();
            Folders.awaitAtMost(folder, 900_000);
        }
    }

    @Test
    void in_the_next_process() throws Exception {
        Tuning never = SOON.with(DiskThreshold.RECLAIM_MIN_BYTES, Long.MAX_VALUE);
        try (Tuning.Scope scope = never.install();
                OpenDatabase database = open()) {
            Folders.fill(database, "c", DOCUMENTS, BODY_BYTES);
            Folders.run(database, "EVICT FROM c WHERE n % 10 != 0");
        }
        try (Tuning.Scope scope = SOON.install();
                OpenDatabase database = open()) {
            Folders.awaitAtMost(folder, DOCUMENTS * BODY_BYTES / 4);
            assertThat(Folders.run(database, "SELECT _id FROM c")).hasSize(DOCUMENTS / 10);
        }
    }

    @Test
    void the_scratch_storage_keeps_no_dead_data_on_disk() throws Exception {
        Path scratch = Files.createDirectories(folder.resolve("scratch"));
        Files.write(scratch.resolve("000007.sst"), new byte[100]);
        try (Tuning.Scope scope = SOON.install();
                Storage storage = new ScratchStorage(scratch, kind.engine())) {
            assertThat(scratch).doesNotExist();
            Batch removals = new Batch();
            for (byte key = 0; key < 100; key++) {
                Batch batch = new Batch();
                batch.put(new byte[] {key}, new byte[50_000]);
                storage.write(batch);
                removals.remove(new byte[] {key});
            }
            assertThat(scratch).isDirectoryNotContaining("glob:**/journal*");
            storage.write(removals);
            Folders.awaitAtMost(scratch, 500_000);
        }
    }

    @Test
    @Tag("long")
    void of_a_peer_and_of_a_server_at_full_size() throws IOException, InterruptedException {
        try (OpenDatabase peer = OpenDatabase.open(kind.chosenIn(DatabaseOptions.peer(folder.resolve("peer"), "t")));
                OpenDatabase server =
                        OpenDatabase.open(kind.chosenIn(DatabaseOptions.server(folder.resolve("server"), "t")))) {
            Folders.fill(peer, "c", 6_000, BODY_BYTES);
            Folders.fill(server, "c", 6_000, BODY_BYTES);
            assertThat(Folders.bytes(folder)).isGreaterThan(240_000_000);
            Folders.run(peer, "EVICT FROM c WHERE true");
            Folders.run(server, "DELETE FROM c WHERE true");
            Folders.awaitAtMost(folder, 10_000_000);
        }
    }
}
