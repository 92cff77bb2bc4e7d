package io.ibid.peer.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.engine.Profile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class JournalledWritesTest {
    @Test
    void the_journal_stays_bounded_if_no_sync_catches_up_with_the_writer(@TempDir Path directory) throws IOException {
        try (Tuning.Scope scope = Tuning.production()
                        .with(DiskThreshold.JOURNAL_FILE_BYTES, 64 << 10)
                        .with(DiskThreshold.JOURNAL_BUFFER_BYTES, 16 << 10)
                        .with(DiskThreshold.JOURNAL_FILES, 2)
                        .install();
                RocksStorage storage = new RocksStorage(directory, Profile.SMALL)) {
            for (int i = 0; i < 400; i++) {
                Batch batch = new Batch();
                batch.put(new byte[] {1}, new byte[10_000]);
                storage.write(batch);
            }
            try (Stream<Path> files = Files.list(directory)) {
                assertThat(files.filter(file -> file.toString().endsWith(".wal"))
                                .mapToLong(file -> file.toFile().length())
                                .sum())
                        .isBetween(1L, 1_000_000L);
            }
        }
    }
}
