package io.ibid.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.Tuning;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BulkSorterTest {
    private static final int KEYS = 4_000;

    private final Tuning.Scope scope =
            Tuning.production().with(DiskThreshold.BULK_SORT_BYTES, 16 << 10).install();
    private final Map<String, Batch.Operation> expected = new TreeMap<>();
    private final List<Map<String, Batch.Operation>> finished = new ArrayList<>();
    private int openFiles;
    private int writtenOperations;

    private final class MemoryFile implements BulkSorter.SortedFile {
        private final TreeMap<String, Batch.Operation> entries = new TreeMap<>();

        MemoryFile() {
            openFiles++;
        }

        @Override
        public void add(Batch.Operation operation) {
            assertThat(entries.ceilingKey(name(operation))).isNull();
            entries.put(name(operation), operation);
            writtenOperations++;
        }

        @Override
        public void finish() {
            assertThat(entries).isNotEmpty();
            finished.add(entries);
        }

        @Override
        public void close() {
            openFiles--;
        }
    }

    @AfterEach
    void close() {
        scope.close();
        assertThat(openFiles).isZero();
    }

    private static String name(Batch.Operation operation) {
        return HexFormat.of().formatHex(operation.key());
    }

    /** Writes each number into two key ranges, in batches of ten numbers. */
    private void fill(BulkSorter sorter, IntUnaryOperator numberAt) throws IOException {
        Batch batch = new Batch();
        for (int i = 1; i <= KEYS; i++) {
            int number = numberAt.applyAsInt(i);
            batch.put(ByteBuffer.allocate(5).put((byte) 'L').putInt(number).array(), new byte[20]);
            batch.remove(ByteBuffer.allocate(5).put((byte) 'D').putInt(number).array());
            if (i % 10 == 0) {
                batch.operations().forEach(operation -> expected.put(name(operation), operation));
                sorter.add(batch.detach());
            }
        }
    }

    @Test
    void ascending_keys_stream_into_one_file_for_each_range() throws IOException {
        try (BulkSorter sorter = new BulkSorter(MemoryFile::new, 1 << 20, 1 << 20)) {
            fill(sorter, i -> i);

            assertThat(writtenOperations).isEqualTo(2 * KEYS);
            assertThat(openFiles).isEqualTo(2);
            assertThat(finished).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20, 300, 1_500, 1_000_000})
    void the_last_operation_on_a_key_wins_in_any_order(int strayOneIn) throws IOException {
        Random random = new Random(strayOneIn);
        try (BulkSorter sorter = new BulkSorter(MemoryFile::new, 16 << 10, 1 << 20)) {
            fill(sorter, i -> random.nextInt(strayOneIn) == 0 ? random.nextInt(KEYS) : i);
            sorter.flush();
        }

        Map<String, Batch.Operation> found = new TreeMap<>();
        finished.forEach(found::putAll);
        assertThat(found).isEqualTo(expected);
        assertThat(finished).hasSizeLessThan(20);
    }
}
