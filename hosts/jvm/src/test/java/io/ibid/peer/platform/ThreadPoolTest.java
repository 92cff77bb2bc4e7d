package io.ibid.peer.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.testkit.Wait;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ThreadPoolTest {
    private static final ThreadFactory FACTORY = Threads.daemons("pool");

    private final AtomicInteger refusals = new AtomicInteger();

    @BeforeEach
    void reserve() {
        Threads.reserve();
    }

    @AfterEach
    void grantThreads() {
        Threads.starter = Thread::start;
        Wait.until(() -> !ThreadShortage.isActive());
    }

    private void refuseThreads() {
        Threads.starter = thread -> {
            refusals.incrementAndGet();
            throw new OutOfMemoryError("unable to create native thread");
        };
    }

    @Test
    void a_task_beyond_the_bound_waits_for_a_running_one() {
        ThreadPool pool = ThreadPool.waiting(FACTORY, 2, Wait.LIMIT_MS);
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        AtomicInteger begun = new AtomicInteger();
        for (int i = 0; i < 5; i++) {
            pool.execute(() -> {
                begun.incrementAndGet();
                mayEnd.join();
            });
        }
        Wait.until(() -> begun.get() == 2);
        assertThat(pool.backlog()).isEqualTo(3);

        mayEnd.complete(null);
        pool.shutdownAndWait();
        assertThat(begun).hasValue(5);
        assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void no_task_is_lost_while_threads_time_out() {
        ThreadPool pool = ThreadPool.waiting(FACTORY, 1, 0);
        for (int i = 0; i < 500; i++) {
            assertThat(CompletableFuture.runAsync(() -> {}, pool)).succeedsWithin(Wait.LIMIT);
        }
        Wait.until(pool::isEmpty);
    }

    @Test
    void a_refused_thread_keeps_its_interrupt_until_it_starts() {
        refuseThreads();
        CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();
        DaemonThread thread = new DaemonThread("late", () -> wasInterrupted.complete(Thread.interrupted()));
        thread.start();
        thread.interrupt();
        Wait.until(() -> refusals.get() >= 2);
        assertThat(wasInterrupted).isNotDone();

        grantThreads();
        assertThat(wasInterrupted).succeedsWithin(Wait.LIMIT).isEqualTo(true);
    }

    @Test
    void standby_threads_run_urgent_tasks_in_their_order() {
        refuseThreads();
        ThreadPool pool = ThreadPool.urgent(FACTORY, 1, Wait.LIMIT_MS);
        List<Integer> done = new CopyOnWriteArrayList<>();
        IntStream.range(0, 100).forEach(i -> pool.execute(() -> done.add(i)));
        pool.shutdownAndWait();
        assertThat(done).isEqualTo(IntStream.range(0, 100).boxed().toList());
    }

    @Test
    void tasks_that_block_all_standby_threads_go_on_after_the_shortage() {
        refuseThreads();
        ThreadPool pool = ThreadPool.urgent(FACTORY, Integer.MAX_VALUE, Wait.LIMIT_MS);
        CountDownLatch together = new CountDownLatch(5);
        for (int i = 0; i < 5; i++) {
            pool.execute(() -> {
                together.countDown();
                Uninterruptibly.await(together::await);
            });
        }
        Wait.until(() -> together.getCount() == 2);

        grantThreads();
        pool.shutdownAndWait();
        assertThat(together.getCount()).isZero();
    }
}
