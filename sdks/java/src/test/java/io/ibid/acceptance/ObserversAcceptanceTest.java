package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoDiff;
import io.ibid.DittoDiffer;
import io.ibid.DittoException;
import io.ibid.DittoQueryResult;
import io.ibid.DittoStoreObserver;
import io.ibid.DittoTransaction;
import io.ibid.Markers;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("Observer: initial callback; coalescing while busy; manual signal; never partial transactions; "
        + "listener exception survives; closing inside the callback; unchanged result gives empty diff.")
class ObserversAcceptanceTest extends OneInstance {
    private static final String ALL = "SELECT * FROM orders ORDER BY n";

    private void put(String id, int n) {
        Peers.insert(ditto, "orders", Map.of("_id", id, "n", n));
    }

    @Test
    void an_empty_first_result_arrives_on_another_thread() throws Exception {
        BlockingQueue<Thread> threads = new LinkedBlockingQueue<>();
        ditto.store.registerObserver(ALL, result -> {
            assertThat(result.getItems()).isEmpty();
            threads.add(Thread.currentThread());
        });
        assertThat(threads.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS))
                .isNotNull()
                .isNotSameAs(Thread.currentThread());
    }

    @Test
    void a_busy_listener_skips_to_the_newest_state() throws Exception {
        CountDownLatch goOn = new CountDownLatch(1);
        List<Integer> seen = new CopyOnWriteArrayList<>();
        ditto.store.registerObserver(ALL, result -> {
            seen.add(result.getItems().size());
            goOn.await();
        });
        Wait.until(() -> seen.size() == 1);
        for (int i = 0; i < 50; i++) {
            put("o" + i, i);
        }
        goOn.countDown();
        Wait.until(() -> seen.contains(50));
        assertThat(seen).containsExactly(0, 50);
    }

    @Test
    @Tag("slow")
    void each_manual_signal_releases_one_result() throws Exception {
        BlockingQueue<Runnable> signals = new LinkedBlockingQueue<>();
        ditto.store.registerObserver(ALL, (result, signalNext) -> {
            result.close();
            signals.add(signalNext);
        });
        Runnable first = signals.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
        put("1", 1);
        Markers.awaitObserver(ditto, ALL);
        assertThat(signals).isEmpty();
        first.run();
        first.run();
        assertThat(signals.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isNotNull();
        put("2", 2);
        first.run();
        Markers.awaitObserver(ditto, ALL);
        assertThat(signals).isEmpty();
    }

    @Test
    void a_transaction_of_another_peer_arrives_whole() throws Exception {
        Ditto other = peers.open("b");
        Peers.connect(ditto, other);
        List<Integer> seen = new CopyOnWriteArrayList<>();
        other.sync.registerSubscription("SELECT * FROM orders");
        other.store.registerObserver(
                "SELECT * FROM orders", result -> seen.add(result.getItems().size()));
        ditto.sync.start();
        other.sync.start();
        Wait.until(() -> seen.equals(List.of(0)));
        for (int round = 0; round < 5; round++) {
            int from = round * 20;
            Peers.await(ditto.getStore().transaction(tx -> {
                for (int i = from; i < from + 20; i++) {
                    Peers.await(tx.execute("INSERT INTO orders DOCUMENTS (:d)", Map.of("d", Map.of("_id", i, "n", i))));
                }
                return CompletableFuture.completedFuture(DittoTransaction.Result.commit(from));
            }));
        }
        Wait.until(() -> seen.contains(100));
        assertThat(seen).allMatch(count -> count % 20 == 0);
    }

    @Test
    void each_exception_of_a_listener_reaches_the_uncaught_handler() throws Exception {
        List<Throwable> uncaught = new CopyOnWriteArrayList<>();
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> uncaught.add(failure));
        try {
            IOException own = new IOException("the listener's own");
            ditto.store.registerObserver(ALL, result -> {
                throw own;
            });
            Wait.until(() -> uncaught.size() == 1);
            put("1", 1);
            Wait.until(() -> uncaught.equals(List.of(own, own)));
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
    }

    @Test
    void a_listener_that_blocks_for_ever_delays_no_other_listener() throws Exception {
        CountDownLatch never = new CountDownLatch(1);
        for (int i = 0; i < 20; i++) {
            ditto.store.registerObserver(ALL, result -> never.await());
        }
        BlockingQueue<Integer> seen = new LinkedBlockingQueue<>();
        ditto.store.registerObserver(ALL, result -> seen.add(result.getItems().size()));
        assertThat(seen.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isZero();
        put("1", 1);
        assertThat(seen.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(1);
        int count = Peers.await(
                ditto.getStore().execute(ALL, result -> result.getItems().size()));
        assertThat(count).isEqualTo(1);
        ditto.close();
        never.countDown();
    }

    @Test
    void an_observer_may_be_closed_inside_its_callback() throws Exception {
        AtomicReference<DittoStoreObserver> self = new AtomicReference<>();
        AtomicInteger calls = new AtomicInteger();
        CountDownLatch registered = new CountDownLatch(1);
        self.set(ditto.getStore().registerObserver(ALL, result -> {
            registered.await();
            calls.incrementAndGet();
            self.get().close();
        }));
        registered.countDown();
        Wait.until(() -> self.get().isClosed());
        put("1", 1);
        Markers.awaitObserver(ditto, ALL);
        assertThat(calls).hasValue(1);
        assertThat(ditto.getStore().getObservers()).isEmpty();
    }

    @Test
    void an_unchanged_result_gives_an_empty_diff() throws Exception {
        put("1", 1);
        List<DittoDiff> diffs = new CopyOnWriteArrayList<>();
        CountDownLatch goOn = new CountDownLatch(1);
        ditto.store.registerObserver(ALL, (DittoQueryResult result, DittoDiff diff) -> {
            diffs.add(diff);
            goOn.await();
        });
        Wait.until(() -> diffs.size() == 1);
        put("1", 2);
        put("1", 1);
        goOn.countDown();
        Markers.awaitObserver(ditto, ALL);
        put("2", 2);
        Wait.until(() -> diffs.getLast().getInsertions().contains(1));

        assertThat(diffs.getFirst().getInsertions()).containsExactly(0);
        assertThat(diffs.subList(1, diffs.size() - 1)).allMatch(new DittoDiff()::equals);
        assertThat(diffs.getLast().getUpdates()).isEmpty();
    }

    @Test
    void insert_delete_update_and_move_are_reported_by_index() throws Exception {
        List<DittoDiff> diffs = new CopyOnWriteArrayList<>();
        put("a", 1);
        put("b", 2);
        put("c", 3);
        ditto.store.registerObserver(ALL, (DittoQueryResult result, DittoDiff diff) -> diffs.add(diff));
        Wait.until(() -> diffs.size() == 1);
        ditto.store.execute("DELETE FROM orders WHERE _id = 'b'").close();
        Wait.until(() -> diffs.size() == 2);
        assertThat(diffs.get(1).getDeletions()).containsExactly(1);
        put("d", 4);
        Wait.until(() -> diffs.size() == 3);
        assertThat(diffs.get(2).getInsertions()).containsExactly(2);
        put("d", 0);
        Wait.until(() -> diffs.size() == 4);
        assertThat(diffs.get(3).getUpdates()).containsExactly(0);
        assertThat(diffs.get(3).getMoves()).anyMatch(move -> move.getFrom() == 2 && move.getTo() == 0);
    }

    @Test
    @SuppressWarnings({"deprecation", "try"})
    void a_differ_of_ones_own_compares_with_the_list_before() throws Exception {
        put("a", 1);
        try (DittoDiffer differ = new DittoDiffer();
                DittoQueryResult first = ditto.store.execute(ALL)) {
            assertThat(differ.diff(first.getItems()).getInsertions()).containsExactly(0);
            put("a", 5);
            try (DittoQueryResult second = ditto.store.execute(ALL)) {
                assertThat(differ.diff(second.getItems()).getUpdates()).containsExactly(0);
            }
        }
    }

    @Test
    void only_a_select_can_be_observed() {
        assertThatThrownBy(() -> ditto.getStore().registerObserver("DELETE FROM orders", result -> {}))
                .isInstanceOfSatisfying(
                        DittoException.StoreException.class,
                        e -> assertThat(e.getCode()).isEqualTo("query/unsupported"));
    }

    @Test
    void the_arguments_of_an_observer_read_back() throws Exception {
        DittoStoreObserver observer =
                ditto.getStore().registerObserver("SELECT * FROM orders WHERE n > :n", Map.of("n", 3), result -> {});
        assertThat(observer.getQuery()).isEqualTo(observer.getQueryString()).contains(":n");
        assertThat(observer.getArguments().get("n").asInt()).isEqualTo(3);
        assertThat(ditto.store.observers).hasSize(1);
    }
}
