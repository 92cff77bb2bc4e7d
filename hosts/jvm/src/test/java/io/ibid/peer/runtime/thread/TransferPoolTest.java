package io.ibid.peer.runtime.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.IbidException;
import io.ibid.testkit.Wait;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TransferPoolTest {
    private final List<String> outcomes = new CopyOnWriteArrayList<>();

    private void record(Throwable failure) {
        outcomes.add(failure == null ? "done" : ((IbidException) failure).code().text());
    }

    @Test
    @Tag("long") // the first task must begin within 300 ms
    void work_that_has_queued_for_too_long_fails_without_running() {
        Duration limit = Duration.ofMillis(300);
        try (Loop loop = new Loop("loop", this::record);
                TransferPool pool = new TransferPool("transfer-", 1, limit, loop)) {
            pool.run(() -> occupy(limit.multipliedBy(2)), failure -> {});
            pool.run(() -> outcomes.add("ran"), this::record);
            Wait.until("the outcome", () -> !outcomes.isEmpty());
            assertThat(outcomes).containsExactly("cluster/unavailable");
        }
    }

    @Test
    void closing_cancels_all_unfinished_work() throws InterruptedException {
        CountDownLatch running = new CountDownLatch(1);
        try (Loop loop = new Loop("loop", this::record)) {
            TransferPool pool = new TransferPool("transfer-", 1, Wait.LIMIT, loop);
            pool.run(
                    () -> {
                        running.countDown();
                        occupy(Duration.ofDays(1));
                    },
                    this::record);
            pool.run(() -> outcomes.add("ran"), this::record);
            running.await();
            pool.close();
            pool.run(() -> outcomes.add("ran"), this::record);
            Wait.until("all outcomes", () -> outcomes.size() == 3);
            assertThat(outcomes).containsExactlyInAnyOrder("done", "store/closed", "store/closed");
        }
    }

    @Test
    void work_whose_time_is_over_fails_without_running() {
        try (Loop loop = new Loop("loop", this::record);
                TransferPool pool = new TransferPool("transfer-", 1, Duration.ZERO, loop)) {
            pool.run(() -> outcomes.add("ran"), this::record);
            Wait.until("the outcome", () -> !outcomes.isEmpty());
            assertThat(outcomes).containsExactly("cluster/unavailable");
        }
    }

    private static void occupy(Duration time) {
        long endNs = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - endNs < 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
    }
}
