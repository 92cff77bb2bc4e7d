package io.ibid.peer.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

@Tag("slow")
class DeadDataTest {
    private static final int ENTRIES = 4_000;
    private static final int VALUE_BYTES = 1_000;

    @Test
    void dead_data_is_found_wherever_in_a_slice_it_begins(@TempDir Path folder) throws RocksDBException {
        NativeLibrary.load();
        try (Options options =
                        new Options().setCreateIfMissing(true).setCompressionType(CompressionType.NO_COMPRESSION);
                FlushOptions wait = new FlushOptions().setWaitForFlush(true);
                RocksDB database = RocksDB.open(options, folder.toString())) {
            for (int entry = 0; entry < ENTRIES; entry++) {
                database.put(key(entry), new byte[VALUE_BYTES]);
            }
            database.flush(wait);
            long storeBytes = database.getLongProperty("rocksdb.live-sst-files-size");
            for (int removed = 1; removed <= 2_000; removed++) {
                database.delete(key(ENTRIES - removed));
                if (removed >= 1_000 && removed % 50 == 0) {
                    long found = DeadData.find(database, storeBytes).stream()
                            .mapToLong(DeadData.Span::deadBytes)
                            .sum();
                    assertThat(found).as("%d removed", removed).isGreaterThan((long) removed * VALUE_BYTES - 100_000);
                }
            }
        }
    }

    private static byte[] key(int entry) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(entry).array();
    }
}
