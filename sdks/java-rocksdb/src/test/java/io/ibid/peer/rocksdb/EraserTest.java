package io.ibid.peer.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.Keys;
import io.ibid.peer.engine.Profile;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A removed value disappears from the SST files and the journal when it is erased. */
@Tag("slow")
class EraserTest {
    private static final String SECRET = "the text of a forbidden document";
    private static final byte[] KEY = {Keys.DOCUMENTS, 1};

    @TempDir
    Path directory;

    private static void write(RocksStorage storage, boolean removes) {
        Batch batch = new Batch();
        if (removes) {
            batch.remove(KEY);
        } else {
            batch.put(KEY, SECRET.getBytes(StandardCharsets.US_ASCII));
        }
        storage.write(batch);
        storage.sync();
    }

    @Test
    void what_a_snapshot_has_kept_goes_when_it_closes() throws Exception {
        try (RocksStorage storage = new RocksStorage(directory, Profile.SMALL)) {
            write(storage, false);
            try (Snapshot earlier = storage.snapshot()) {
                write(storage, true);
                storage.erase(List.of(new byte[] {Keys.DOCUMENTS}));
                assertThat(directory.resolve("erasure-pending")).exists();
                Wait.until(() -> !holdsSecret(".wal"));
                assertThat(earlier.get(KEY)).isNotNull();
            }
            Wait.until(() -> !holdsSecret(""));
        }
    }

    @Test
    void the_next_process_finishes_an_interrupted_erasure() throws Exception {
        for (boolean removes : List.of(false, true)) {
            try (RocksStorage storage = new RocksStorage(directory, Profile.SMALL)) {
                write(storage, removes);
            }
        }
        Path marker = Files.createFile(directory.resolve("erasure-pending"));
        try (RocksStorage reopened = new RocksStorage(directory, Profile.SMALL)) {
            Wait.until(() -> !Files.exists(marker));
        }
        assertThat(holdsSecret("")).isFalse();
    }

    /** Returns whether a file contains the secret. Tolerates files that are created and deleted meanwhile. */
    private boolean holdsSecret(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(suffix)).toList()) {
                if (Files.size(file) > 0
                        && Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET)) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException compacting) {
            return true;
        }
    }
}
