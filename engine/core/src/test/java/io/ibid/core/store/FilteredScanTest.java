package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.value.Value;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A scan with a filter tests small documents in a reused buffer, and large ones in place. */
class FilteredScanTest {
    private final TestStore store = new TestStore(1);

    @AfterEach
    void close() {
        store.close();
    }

    private void insert(String id, String body) {
        store.upsert("{\"_id\":\"" + id + "\",\"body\":\"" + body + "\"}");
    }

    private List<Row> scan() {
        List<Row> found = new ArrayList<>();
        try (Rows rows = store.store.written().source(ReadSettings.SHOWN).scan(TestStore.CARS, Typing.FLEXIBLE)) {
            for (Row row = rows.next(any -> true); row != null; row = rows.next(any -> true)) {
                found.add(row);
            }
        }
        return found;
    }

    @Test
    void rows_on_both_sides_of_the_buffer_limit_outlast_the_scan() {
        List<String> bodies = List.of("a", "b".repeat(255 << 10), "c".repeat(257 << 10), "d".repeat(255 << 10), "e");
        bodies.forEach(body -> insert(body.substring(0, 1), body));

        assertThat(scan())
                .map(row -> ((Value.Text) row.document().get("body")).value())
                .isEqualTo(bodies);
    }

    @Test
    void a_large_document_is_copied_at_most_once() {
        int bytes = 4 << 20;
        insert("a", "a".repeat(bytes));
        assertThat(scan()).hasSize(1);

        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadAllocatedBytes();
        scan();
        assertThat(threads.getCurrentThreadAllocatedBytes() - start).isLessThan(2L * bytes);
    }
}
