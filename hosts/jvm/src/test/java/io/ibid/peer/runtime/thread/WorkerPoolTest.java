package io.ibid.peer.runtime.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Wait;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WorkerPoolTest {
    private static final int HOLDERS = 300;

    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final Loop loop = new Loop("the-loop", failures::add);
    private final FsyncExecutor syncs = new FsyncExecutor("the-sync", loop);
    private final WorkerPool workers = new WorkerPool("worker-", 2, loop, syncs);

    private final Queue<String> threads = new ConcurrentLinkedQueue<>();
    private final CountDownLatch done = new CountDownLatch(1);

    @AfterEach
    void end() {
        workers.close();
        loop.close();
        syncs.close();
        assertThat(failures).isEmpty();
    }

    private void note() {
        threads.add(Thread.currentThread().getName());
    }

    @Test
    void a_write_from_elsewhere_stays_on_one_thread_until_it_is_published() throws Exception {
        workers.run(this::note, written -> {
            note();
            syncs.run(this::note, synced -> {
                note();
                done.countDown();
            });
        });
        assertThat(done.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(threads).containsExactlyElementsOf(List.of("worker-0", "worker-0", "worker-0", "worker-0"));
    }

    @Test
    void an_fsync_that_outlasts_the_closing_is_not_reported() {
        syncs.settleAndLead(() -> syncs.run(syncs::close, synced -> note()));

        assertThat(syncs.help()).isTrue();
        assertThat(threads).isEmpty();
    }

    @Test
    void a_lock_passes_in_order_while_the_loop_is_busy() {
        Queue<Integer> outcomes = new ConcurrentLinkedQueue<>();

        loop.runSoon(() -> {
            passLock(0, outcomes);
            Wait.until("the last holder of the lock", () -> done.getCount() == 0);
        });

        Wait.until("all outcomes", () -> outcomes.size() == HOLDERS);
        assertThat(List.copyOf(outcomes)).isSorted();
    }

    private void passLock(int holder, Queue<Integer> outcomes) {
        if (holder == HOLDERS) {
            done.countDown();
        } else {
            workers.run(() -> {}, failure -> outcomes.add(holder), () -> passLock(holder + 1, outcomes));
        }
    }

    @Test
    void a_writer_does_not_take_a_sync_that_was_not_left_for_it() throws Exception {
        loop.runSoon(() -> syncs.run(this::note, synced -> done.countDown()));

        assertThat(syncs.help()).isFalse();
        assertThat(done.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(threads).containsExactly("the-sync");
    }

    @Test
    void a_busy_loop_runs_the_callback_on_its_own_thread() throws Exception {
        CountDownLatch worked = new CountDownLatch(1);
        loop.execute(() -> {
            workers.run(worked::countDown, written -> {
                note();
                syncs.run(this::note, synced -> done.countDown());
            });
            try {
                assertThat(worked.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
                Wait.until("the worker to find the loop busy", () -> loop.backlog() == 2);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        assertThat(done.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(threads).containsExactly("the-loop", "the-sync");
    }
}
