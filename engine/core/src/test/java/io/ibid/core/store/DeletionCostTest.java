package io.ibid.core.store;

import static io.ibid.core.store.DeletionModelTest.between;
import static io.ibid.core.store.DeletionModelTest.id;
import static io.ibid.core.store.DeletionModelTest.insert;
import static io.ibid.core.store.DeletionModelTest.scan;
import static io.ibid.core.store.TestStore.CARS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.data.Span;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import java.lang.reflect.Proxy;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A repeated scan reads in proportion to the live documents. Counts the lookups and the steps of all cursors. */
class DeletionCostTest {
    private static final int IDS = 1_000;

    private final MemoryStorage storage = new MemoryStorage();
    private final TestStore store = new TestStore(1, storage, counting(Storage.class, storage));
    private int reads;

    @AfterEach
    void close() {
        store.close();
    }

    private <T> T counting(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            reads += method.getName().startsWith("next") || method.getName().startsWith("get") ? 1 : 0;
            Object result = method.invoke(target, args);
            if (result instanceof Snapshot snapshot) {
                return counting(Snapshot.class, snapshot);
            }
            return result instanceof Cursor cursor ? counting(Cursor.class, cursor) : result;
        }));
    }

    private void keepOnly(IntPredicate isLive) {
        store.transact(tx -> IntStream.range(0, IDS).forEach(n -> insert(tx, n)));
        store.transact(tx -> IntStream.range(0, IDS).filter(isLive.negate()).forEach(n -> tx.delete(CARS, id(n))));
    }

    private int readsOfScan(Published state, Span ids, boolean reverse, int rows) {
        reads = 0;
        assertThat(scan(state.source(ReadSettings.SHOWN), ids, reverse, IDS)).hasSize(rows);
        return reads;
    }

    private int readsOfScan(int rows) {
        return readsOfScan(store.store.written(), Span.ALL, false, rows);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_repeated_scan_reads_one_tombstone_for_each_document(boolean reverse) {
        keepOnly(n -> n % 100 == 50);
        assertThat(readsOfScan(store.store.written(), Span.ALL, reverse, 10)).isGreaterThan(IDS);
        assertThat(readsOfScan(store.store.written(), Span.ALL, reverse, 10)).isLessThan(25);
    }

    @Test
    void a_drained_range_is_cheap_although_most_of_the_collection_is_live() {
        keepOnly(n -> n < 400 || n >= 600);
        assertThat(readsOfScan(store.store.written(), between(450, 550), false, 0))
                .isGreaterThan(100);
        assertThat(readsOfScan(store.store.written(), between(450, 550), false, 0))
                .isLessThan(4);
    }

    @Test
    void a_reader_behind_the_head_stays_cheap() {
        keepOnly(n -> n == 500);
        assertThat(readsOfScan(1)).isGreaterThan(IDS);
        store.transact(tx -> insert(tx, 7));
        try (Published behind = store.store.published()) {
            store.transact(tx -> tx.delete(CARS, id(500)));
            assertThat(readsOfScan(1)).isLessThan(15);
            assertThat(readsOfScan(behind, Span.ALL, false, 2)).isLessThan(15);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 337})
    void a_queue_that_keeps_draining_costs_the_same_for_each_job(int stride) {
        for (int job = 0; job < 300; job++) {
            int n = job * stride % IDS;
            store.transact(tx -> insert(tx, n));
            store.transact(tx -> {
                reads = 0;
                assertThat(scan(tx.source(), Span.ALL, false, IDS)).containsExactly(n);
                assertThat(reads).isLessThan(40);
                tx.delete(CARS, id(n));
            });
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_backlog_drains_in_linear_time_in_many_transactions_or_in_one(boolean reverse) {
        keepOnly(n -> true);
        for (int job = 0; job < 100; job++) {
            store.transact(tx -> takeFirst(tx, reverse));
        }
        store.transact(tx -> IntStream.range(0, 100).forEach(job -> takeFirst(tx, reverse)));
    }

    private void takeFirst(Transaction tx, boolean reverse) {
        reads = 0;
        int first = scan(tx.source(), Span.ALL, reverse, 1).getFirst();
        assertThat(reads).isLessThan(20);
        assertThat(tx.delete(CARS, id(first))).isTrue();
    }

    @Test
    void with_little_memory_the_longest_run_is_kept() {
        MemoryAccount memory = MemoryAccounts.ofHeap(64_000).of(MemoryUse.TOMBSTONE_RUNS);
        store.store.limitTombstoneRuns(memory);
        keepOnly(n -> n < 300 && n % 20 == 0);
        assertThat(readsOfScan(15)).isGreaterThan(IDS);
        assertThat(readsOfScan(15)).isLessThan(300);
        assertThat(memory.usedBytes()).isBetween(1L, memory.allowanceBytes());
    }

    @Test
    void a_store_that_is_reloaded_at_the_same_commit_trusts_no_earlier_run() {
        keepOnly(n -> false);
        assertThat(readsOfScan(0)).isGreaterThan(IDS);
        store.store.reload();
        assertThat(readsOfScan(0)).isGreaterThan(IDS);
        assertThat(readsOfScan(0)).isLessThan(4);
    }
}
