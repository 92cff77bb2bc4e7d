package io.ibid.peer.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Wait;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RuntimePlatformTest {
    @Test
    void from_jdk_21_on_threads_are_virtual_once_many_tasks_run() {
        Platform platform = new RuntimePlatform(true);
        boolean isJdk21 = Runtime.version().feature() >= 21;

        assertThat(platform.hasVirtualThreads()).isEqualTo(isJdk21);
        Semaphore mayEnd = new Semaphore(0);
        for (int running = 0; running <= RuntimePlatform.SYSTEM_TASKS_MAX; running++) {
            CompletableFuture<String> thread = new CompletableFuture<>();
            platform.startReader("reader", () -> {
                thread.complete(Thread.currentThread().toString());
                mayEnd.acquireUninterruptibly();
            });
            assertThat(thread.join().startsWith("VirtualThread"))
                    .isEqualTo(isJdk21 && running == RuntimePlatform.SYSTEM_TASKS_MAX);
        }
        mayEnd.release(RuntimePlatform.SYSTEM_TASKS_MAX + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_task_runs_on_a_named_daemon(boolean wantsVirtualThreads) {
        CompletableFuture<String> seen = new CompletableFuture<>();

        new RuntimePlatform(wantsVirtualThreads).startIo("writer", () -> {
            Thread thread = Thread.currentThread();
            seen.complete(thread.getName() + " " + thread.isDaemon());
        });

        assertThat(seen.join()).isEqualTo("writer true");
    }

    @Test
    void without_virtual_threads_an_executor_queues_what_exceeds_its_threads() throws InterruptedException {
        Executor executor = new RuntimePlatform(false).newIoExecutor("fetch", 3);
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        Semaphore mayEnd = new Semaphore(0);
        Semaphore ended = new Semaphore(0);
        for (int i = 0; i < 50; i++) {
            executor.execute(() -> {
                threads.add(Thread.currentThread());
                mayEnd.acquireUninterruptibly();
                ended.release();
            });
        }

        Wait.until(() -> threads.size() == 3);
        mayEnd.release(50);
        ended.acquire(50);

        assertThat(threads).hasSize(3);
    }
}
