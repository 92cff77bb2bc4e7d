package io.ibid.peer.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.peer.engine.Profile;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

@Tag("slow")
final class RemoveOnceTest {
    private static final int MOVES = 20_000;
    private static final int MOVES_PER_BATCH = 100;

    @TempDir
    Path folder;

    /**
     * One document that is changed all the time leaves that many removed entries at the front of the change index. The
     * benchmark {@code store/resume-after-updates} measures the cost.
     */
    @Test
    void a_seek_does_not_step_over_the_places_that_an_entry_has_left() throws RocksDBException {
        assertThat(stepsOfSeek(folder.resolve("once"), true)).isLessThan(MOVES / 100);
        assertThat(stepsOfSeek(folder.resolve("plain"), false))
                .as("with plain removes, or this counts nothing")
                .isGreaterThan(MOVES / 2);
    }

    @Test
    void many_removals_leave_a_memory_table_that_is_far_from_full() throws IOException, InterruptedException {
        try (RocksStorage storage = new RocksStorage(folder, Profile.SERVER)) {
            assertThat(hasTableFile()).isFalse();
            move(storage, 100_000, true);
            Wait.until(() -> hasTableFile());
        }
    }

    private boolean hasTableFile() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.anyMatch(file -> file.toString().endsWith(".sst"));
        }
    }

    /** Returns how many removed entries RocksDB skips before it finds the remaining one. */
    private static long stepsOfSeek(Path directory, boolean once) throws RocksDBException {
        try (RocksStorage storage = new RocksStorage(directory, Profile.SMALL)) {
            move(storage, MOVES, once);
        }
        try (Options options = new Options();
                RocksDB database = RocksDB.openReadOnly(options, directory.toString());
                RocksIterator entries = database.newIterator()) {
            database.setPerfLevel(PerfLevel.ENABLE_COUNT);
            database.getPerfContext().reset();
            entries.seek(key(0));
            assertThat(entries.key()).isEqualTo(key(MOVES - 1));
            return database.getPerfContext().getInternalDeleteSkippedCount();
        }
    }

    private static void move(RocksStorage storage, int moves, boolean once) {
        for (int move = 0; move < moves; ) {
            Batch batch = new Batch();
            for (int i = 0; i < MOVES_PER_BATCH; i++, move++) {
                if (move > 0 && once) {
                    batch.removeOnce(key(move - 1));
                } else if (move > 0) {
                    batch.remove(key(move - 1));
                }
                batch.put(key(move), new byte[] {1});
            }
            storage.write(batch);
        }
    }

    private static byte[] key(int commit) {
        return ByteBuffer.allocate(13).put((byte) 'L').putLong(commit).putInt(7).array();
    }
}
