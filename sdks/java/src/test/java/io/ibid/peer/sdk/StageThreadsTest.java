package io.ibid.peer.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StageThreadsTest {
    @Test
    void parts_beyond_the_limit_get_a_thread_only_if_the_queue_stalls() {
        List<Runnable> threads = new ArrayList<>();
        List<Runnable> timers = new ArrayList<>();
        List<Integer> done = new ArrayList<>();
        StageThreads executor = new StageThreads(threads::add, timers::add);
        for (int round = 0; round < 2; round++) {
            IntStream.range(0, 1_000).forEach(i -> executor.execute(() -> done.add(i)));
            assertThat(threads).hasSize(64);
            timers.removeFirst().run();
            assertThat(done).hasSize(1_000 - 64).isSorted();
            threads.forEach(Runnable::run);
            timers.removeFirst().run();
            assertThat(done).hasSize(1_000);
            assertThat(timers).isEmpty();
            threads.clear();
            done.clear();
        }
    }
}
