package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Documents that an index cannot order are sorted separately: all of them, at a bounded cost. */
public class IndexSortTest {
    private static final String ALIKE = "x".repeat(1_100);
    private static final String BY_INDEX = "SELECT _id FROM cars USE INDEX 'i' WHERE s > 'x' ORDER BY s";

    private final TestStore store = new TestStore(1);

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void large_documents_do_not_push_others_out() {
        String blob = "b".repeat(2_200_000);
        fill(3, i -> "\"s\":\"" + ALIKE + i + "\",\"blob\":\"" + (i < 2 ? blob : "") + "\"");

        assertThat(ids(BY_INDEX, new Steps(1 << 30))).containsExactly(0L, 1L, 2L);
    }

    @Test
    @Tag("slow")
    void keys_that_do_not_fit_into_memory_take_more_scans() {
        fill(2_000, i -> "\"s\":\"" + ALIKE + (10_000 + i) + "\"");
        Steps ample = new Steps(1 << 30);
        Steps scarce = new Steps(150_000);

        assertThat(ids(BY_INDEX, ample)).isEqualTo(numbers(2_000));
        assertThat(ids(BY_INDEX, scarce)).isEqualTo(numbers(2_000));
        assertThat(ample.steps).isLessThan(3 * 2_000);
        assertThat(scarce.steps).isGreaterThan(ample.steps);
        assertThat(ample.availableBytes()).isEqualTo(1 << 30);
        assertThat(scarce.availableBytes()).isEqualTo(150_000);
    }

    @Test
    void descending_order_with_many_ties_does_not_sort_again_for_each() {
        fill(600, i -> "\"s\":\"" + ALIKE + (2_000 - i / 3) + "\"");
        Steps limits = new Steps(1 << 30);

        assertThat(ids(BY_INDEX + " DESC", limits)).isEqualTo(numbers(600));
        assertThat(limits.steps).isLessThan(5 * 600);
    }

    @Test
    void descending_order_with_many_ties_does_not_sort_again_in_a_transaction() {
        fill(300, i -> "\"s\":\"" + ALIKE + (2_000 - i / 3) + "\"");
        Steps limits = new Steps(1 << 30);

        store.transact(tx -> {
            run(tx, "INSERT INTO cars DOCUMENTS ({'_id': -1})", new Steps(1 << 30));
            assertThat(run(tx, BY_INDEX + " DESC", limits)).isEqualTo(numbers(300));
        });
        assertThat(limits.steps).isLessThan(5 * 300);
    }

    @Test
    void a_transaction_sorts_its_own_long_values_like_a_scan() {
        fill(30, i -> "\"s\":\"" + (i % 5 == 0 ? "xy" + i : ALIKE + (99 - i)) + "\"");

        store.transact(tx -> {
            run(tx, "UPDATE cars SET n = 1 WHERE _id % 3 != 0", new Steps(1 << 30));
            for (String bounds : List.of("s > 'a'", "s > '%s80'", "s >= '%s80' AND s < '%<s91'", "s = '%s98'")) {
                for (String order : List.of("", " DESC")) {
                    String rest = "' WHERE " + bounds.formatted(ALIKE) + " ORDER BY s" + order;
                    assertThat(run(tx, "SELECT _id FROM cars USE INDEX 'i" + rest, new Steps(1 << 30)))
                            .as(bounds + order)
                            .isNotEmpty()
                            .isEqualTo(run(tx, "SELECT _id FROM cars USE INDEX '" + rest, new Steps(1 << 30)));
                }
            }
        });
    }

    /**
     * Scans remember the written entries that they have skipped; rollbacks, long values and other spans must not
     * confuse them.
     */
    @Test
    @Tag("slow")
    void a_transaction_that_drains_an_index_reads_what_a_scan_reads() {
        Random random = new Random(1);
        fill(
                40,
                i -> "\"s\":"
                        + switch (random.nextInt(6)) {
                            case 0 -> "\"" + ALIKE + random.nextInt(3) + "\"";
                            case 1 -> "{\"x\":1}";
                            default -> "\"" + (char) ('u' + random.nextInt(6)) + "\"";
                        });
        List<String> conditions = List.of("s > 'a'", "s > 'v'", "s <= 'y'", "s = 'w'", "_id >= 0");
        for (int round = 0; round < 12; round++) {
            String from = round % 2 == 0 ? "cars" : "COLLECTION cars (s REGISTER)";
            Transaction tx = store.store.head().transaction(store.settings);
            for (int step = 0; step < 30; step++) {
                String rest = " WHERE " + conditions.get(random.nextInt(conditions.size())) + " ORDER BY s"
                        + (random.nextBoolean() ? "" : " DESC") + " LIMIT 2";
                String select = "SELECT _id FROM " + from + " USE INDEX '%s'" + rest;
                List<Long> first = run(tx, select.formatted(""), new Steps(1 << 30));
                assertThat(run(tx, select.formatted("i"), new Steps(1 << 30)))
                        .as(select)
                        .isEqualTo(first);
                tx.savepoint();
                for (long id : first) {
                    String write = random.nextBoolean() ? "DELETE FROM cars" : "UPDATE cars SET s = " + step;
                    run(tx, write + " WHERE _id = " + id, new Steps(1 << 30));
                }
                if (random.nextInt(3) == 0) {
                    run(tx, select.formatted("i"), new Steps(1 << 30));
                    tx.rollbackToSavepoint();
                }
            }
        }
    }

    @Test
    void a_mutation_that_ends_in_an_error_of_the_jvm_leaves_nothing_reserved() {
        fill(20, i -> "\"s\":1");
        Steps limits = new Steps(1 << 30) {
            @Override
            public void check() {
                if (availableBytes() < 1 << 30) {
                    throw new StackOverflowError();
                }
            }
        };

        assertThatThrownBy(() -> store.transact(tx -> run(tx, "UPDATE cars SET n = 1 RETURNING _id", limits)))
                .isInstanceOf(StackOverflowError.class);
        assertThat(limits.availableBytes()).isEqualTo(1 << 30);
    }

    @Test
    void the_scan_before_the_first_row_can_be_cancelled() {
        fill(200, i -> "\"s\":\"" + ALIKE + i + "\"");
        Steps limits = new Steps(1 << 30);
        limits.stepsMax = 50;

        assertThatThrownBy(() -> ids(BY_INDEX + " LIMIT 1", limits)).hasMessage("cancelled");
    }

    /**
     * Checks that keys with common prefixes of any length, and objects that a definition hides, are returned as without
     * the index.
     */
    public static void compareWithScan(long seed) {
        Random random = new Random(seed);
        IndexSortTest test = new IndexSortTest();
        test.fill(30, i -> {
            StringBuilder value = new StringBuilder(ALIKE);
            for (int parts = random.nextInt(4); parts > 0; parts--) {
                value.append((random.nextBoolean() ? "a" : "b").repeat(random.nextBoolean() ? 1 : 200));
            }
            String s = random.nextInt(4) == 0 ? "{\"x\":" + i + "}" : "\"" + value + "\"";
            return "\"s\":" + s + ",\"blob\":\"" + "b".repeat(1 << random.nextInt(14)) + "\"";
        });
        for (String from : List.of("cars", "COLLECTION cars (s REGISTER)")) {
            for (String rest : List.of("ORDER BY s", "ORDER BY s DESC", "WHERE s IS MISSING ORDER BY _id")) {
                String statement = "SELECT _id FROM " + from + " USE INDEX '%s' " + rest;
                assertThat(test.ids(statement.formatted("i"), new Steps(1 << 30)))
                        .as(statement)
                        .isEqualTo(test.ids(statement.formatted(""), new Steps(1 << 30)));
            }
        }
        test.close();
    }

    private void fill(int count, IntFunction<String> fields) {
        store.createIndex("i", true, "s");
        store.work(100, 100);
        for (int i = 0; i < count; i++) {
            store.upsert("{\"_id\":" + i + "," + fields.apply(i) + "}");
        }
    }

    private static List<Long> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Long::valueOf).toList();
    }

    private List<Long> ids(String text, Limits limits) {
        try (Published snapshot = store.store.published();
                Result result = Statement.prepare(text, StatementOptions.FLEXIBLE)
                        .execute(snapshot.source(ReadSettings.SHOWN), Value.Struct.EMPTY, limits)) {
            return ids(result);
        }
    }

    private static List<Long> run(Target transaction, String text, Limits limits) {
        try (Result result =
                Statement.prepare(text, StatementOptions.FLEXIBLE).execute(transaction, Value.Struct.EMPTY, limits)) {
            return ids(result);
        }
    }

    private static List<Long> ids(Result result) {
        return result.rest().stream()
                .map(row -> ((Value.Int) row.value().get("_id")).value())
                .toList();
    }

    /** Counts checks, of which there is one for each document that a scan or a comparison reads. */
    private static class Steps implements Limits {
        private long availableBytes;
        private long steps;
        private long stepsMax = Long.MAX_VALUE;

        Steps(long availableBytes) {
            this.availableBytes = availableBytes;
        }

        @Override
        public void check() {
            if (++steps > stepsMax) {
                throw new IbidException(ErrorCode.QUERY_EXECUTION, "cancelled");
            }
        }

        @Override
        public boolean reserve(long bytes) {
            boolean fits = bytes <= availableBytes;
            availableBytes -= fits ? bytes : 0;
            return fits;
        }

        @Override
        public long availableBytes() {
            return availableBytes;
        }

        @Override
        public void release(long bytes) {
            availableBytes += bytes;
        }

        @Override
        public long nowMs() {
            return 0;
        }
    }
}
