package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.value.Value;
import java.lang.management.ManagementFactory;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Ten times the statements take about ten times the work. Work is counted in allocated bytes, which a busy machine does
 * not change.
 */
class TransactionScalingTest {
    private static final int FEW = 100;
    private static final long NEVER_SPILLS = Long.MAX_VALUE / 2;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE cars SET n = n + 1 WHERE _id = :i",
                "UPDATE cars SET n = n + 1 WHERE k = :i",
                "UPDATE cars SET k = -1 - k WHERE k = :i",
                "UPDATE cars SET n = n + 1 WHERE _id >= :i LIMIT 1",
                "UPDATE cars SET n = n + 1 WHERE _id = 0",
                "UPDATE cars SET n = n + 1 WHERE k = 0",
                "DELETE FROM cars WHERE k >= :i LIMIT 1",
                "DELETE FROM cars WHERE k >= 0 ORDER BY k LIMIT 1",
                "UPDATE cars SET k = -1 - k WHERE k >= 0 ORDER BY k DESC LIMIT 1",
                "EVICT FROM cars WHERE k = :i",
                "INSERT INTO cars SELECT COUNT(*) AS n FROM cars"
            })
    @Tag("slow")
    void statements_in_one_transaction(String text) {
        Statement statement = prepare(text);
        for (long keptBytes : new long[] {NEVER_SPILLS, 5_000}) {
            assertLinear(count -> withDocuments(
                    count,
                    keptBytes,
                    store -> store.transact(tx -> {
                        for (int i = 0; i < count; i++) {
                            execute(tx, statement, i);
                        }
                    })));
        }
    }

    @Test
    @Tag("slow")
    void updates_of_one_document_in_many_transactions() {
        Statement statement = prepare("UPDATE cars APPLY c INCREMENT BY 1 SET n = n + 1, m.x = :i WHERE _id = 0");
        assertLinear(count -> withDocuments(1, NEVER_SPILLS, store -> {
            for (int i = 0; i < count; i++) {
                int number = i;
                store.transact(tx -> execute(tx, statement, number));
            }
        }));
    }

    private static void assertLinear(IntToLongFunction work) {
        long few = Math.min(work.applyAsLong(FEW), work.applyAsLong(FEW)); // the first run also loads classes
        assertThat(work.applyAsLong(10 * FEW)).isLessThan(15 * few);
    }

    private interface Work {
        void run(TestStore store);
    }

    /** Returns the bytes that the work allocates on a store with so many documents and an index. */
    private static long withDocuments(int count, long keptBytes, Work work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (MemoryStorage scratch = new MemoryStorage();
                TestStore store = new TestStore(1)) {
            store.store.spillTo(scratch, keptBytes);
            Statement insert = prepare("INSERT INTO cars DOCUMENTS ({'_id': :i, 'k': :i, 'n': 0})");
            store.transact(tx -> {
                for (int i = 0; i < count; i++) {
                    execute(tx, insert, i);
                }
            });
            store.createIndex("by_k", true, "k");
            store.work(Integer.MAX_VALUE, 500);
            long before = threads.getCurrentThreadAllocatedBytes();
            work.run(store);
            return threads.getCurrentThreadAllocatedBytes() - before;
        }
    }

    private static Statement prepare(String text) {
        return Statement.prepare(text, StatementOptions.FLEXIBLE);
    }

    private static void execute(Transaction transaction, Statement statement, int i) {
        transaction.savepoint();
        Value.Struct arguments = Value.Struct.builder().put("i", Value.of(i)).build();
        try (Result result = statement.execute((Target) transaction, arguments, Limits.of(0, 1 << 20))) {
            assertThat(result.mutatedIds().size()).isEqualTo(1);
        }
    }
}
