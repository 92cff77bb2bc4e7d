package io.ibid.peer.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.peer.engine.Profile;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * RocksDB rewrites its files in the background, and finds damage there that no reader has touched. It then rejects all
 * writes, so the error reaches a writer that did not cause it.
 */
@Tag("slow")
class DamageInBackgroundTest {
    private static final int FILES = 3;
    private static final int ENTRIES = 2_000;

    @TempDir
    private Path folder;

    @Test
    void background_damage_fails_only_writes() throws Exception {
        for (int i = 0; i < FILES; i++) {
            try (RocksStorage storage = new RocksStorage(folder, Profile.SMALL)) {
                storage.write(batch(i));
            }
        }
        Path damaged = tables().getFirst();
        damage(damaged);
        RocksStorage storage = new RocksStorage(folder, Profile.SMALL);
        IbidException told = writeUntilRefused(storage);
        assertThat(told.code()).isEqualTo(ErrorCode.STORE_CORRUPT);
        assertThat(told)
                .hasMessageContaining(folder.toString())
                .hasMessageContaining(damaged.getFileName() + " is damaged")
                .hasMessageContaining("check --salvage");
        assertThatThrownBy(() -> storage.write(batch(0)))
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_BACKEND))
                .hasMessageContaining(damaged.getFileName().toString());
        try (Snapshot snapshot = storage.snapshot()) {
            assertThat(snapshot.get(key(FILES - 1, 0))).isNotNull();
        }
        storage.close();
    }

    private IbidException writeUntilRefused(RocksStorage storage) {
        long deadline = System.nanoTime() + Wait.LIMIT.toNanos();
        int i = FILES;
        while (System.nanoTime() < deadline) {
            try {
                storage.write(batch(i++ % 20));
                storage.sync();
            } catch (IbidException e) {
                return e;
            }
        }
        throw new AssertionError("the damage was not met");
    }

    /**
     * Returns a batch with keys all over the key space, so that every file overlaps every other and none can be moved
     * unread.
     */
    private static Batch batch(int number) {
        Batch batch = new Batch();
        Random random = new Random(number);
        for (int i = 0; i < ENTRIES; i++) {
            byte[] value = new byte[400];
            random.nextBytes(value);
            batch.put(key(number, i), value);
        }
        return batch;
    }

    private static byte[] key(int number, int i) {
        return ByteBuffer.allocate(8).putInt(i).putInt(number).array();
    }

    private List<Path> tables() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".sst"))
                    .sorted()
                    .toList();
        }
    }

    /** Damages the middle of the file, where the documents are. The blocks that are read at opening are at the end. */
    private static void damage(Path file) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[content.length / 3] ^= 1;
        Files.write(file, content);
    }
}
