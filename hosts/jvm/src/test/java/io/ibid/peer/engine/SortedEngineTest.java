package io.ibid.peer.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SortedEngineTest {
    private static final int HEAP_BYTES = 48 << 20;
    private static final int STORES = 24;
    private static final int KEYS = 3_000;

    @Test
    @Tag("long")
    void stores_used_in_turn_share_one_memory_budget(@TempDir Path folder) throws Exception {
        Command.Result result = Command.java(
                        SortedEngineTest.class, "-Xmx" + HEAP_BYTES, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
                .arguments(folder)
                .run();
        assertThat(result.code()).as(result.output()).isZero();
    }

    @Test
    void large_values_are_merged_in_a_small_heap(@TempDir Path folder) throws Exception {
        Command.Result result = Command.java(LargeValues.class, "-Xmx24m", "-XX:+UseSerialGC")
                .arguments(folder)
                .run();
        assertThat(result.code()).as(result.output()).isZero();
        assertThat(result.output()).doesNotContain("OutOfMemoryError");
    }

    static final class LargeValues {
        private static final int RUNS = 60;
        private static final int VALUE_BYTES = 500_000;

        public static void main(String[] arguments) {
            try (Storage storage = new SortedEngine(StoreCipher.NONE).open(Path.of(arguments[0]), Profile.SMALL);
                    BulkWrite bulk = Objects.requireNonNull(storage.startBulkWrite(Long.MAX_VALUE))) {
                Thread.currentThread().interrupt();
                for (int i = 0; i < RUNS; i++) {
                    Batch batch = new Batch();
                    batch.put(key(i), new byte[VALUE_BYTES]);
                    batch.put(key(RUNS), new byte[0]);
                    bulk.add(batch);
                }
                bulk.commit();
                try (Snapshot snapshot = storage.snapshot();
                        Cursor cursor = snapshot.scan(key(0), key(RUNS), false)) {
                    for (int i = 0; i < RUNS; i++) {
                        assertThat(cursor.nextValue(new byte[0])).isEqualTo(VALUE_BYTES);
                    }
                }
                storage.erase(List.of(new byte[0])); // closing then completes the merge
            }
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    public static void main(String[] arguments) {
        StoreEngine engine = new SortedEngine(StoreCipher.NONE);
        List<Storage> stores = new ArrayList<>();
        for (int i = 0; i < STORES; i++) {
            Path directory = Path.of(arguments[0], "store-" + i);
            stores.add(i % 4 == 0 ? engine.scratch(directory) : engine.open(directory, Profile.SERVER));
            writeAndRead(stores.getLast());
        }
        Wait.untilAsserted(() -> assertThat(ProcessMemory.BUDGET.usedBytes())
                .as("a quarter of the heap, and each store's least memtable")
                .isBetween(1L << 20, HEAP_BYTES / 4L + STORES * (128 << 10)));
        stores.forEach(Storage::close);
        assertThat(ProcessMemory.BUDGET.usedBytes()).as("after closing").isZero();
    }

    private static void writeAndRead(Storage storage) {
        for (int i = 0; i < KEYS; i++) {
            Batch batch = new Batch();
            batch.put(key(i), new byte[1_000]);
            storage.write(batch);
        }
        try (Snapshot snapshot = storage.snapshot()) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(snapshot.get(key(i))).hasSize(1_000);
            }
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(4).putInt(number).array();
    }
}
