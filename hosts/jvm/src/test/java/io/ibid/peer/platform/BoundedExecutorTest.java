package io.ibid.peer.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BoundedExecutorTest {
    @Test
    void a_task_beyond_the_bound_waits_for_a_running_one_and_slots_return() {
        List<Runnable> threads = new ArrayList<>();
        List<Integer> done = new ArrayList<>();
        Executor executor = new BoundedExecutor(threads::add, 2);
        IntStream.range(0, 4).forEach(i -> executor.execute(() -> done.add(i)));
        assertThat(threads).hasSize(2);
        threads.removeFirst().run();
        assertThat(done).containsExactly(0, 2, 3);
        IntStream.range(4, 6).forEach(i -> executor.execute(() -> done.add(i)));
        assertThat(threads).hasSize(2);
        threads.forEach(Runnable::run);
        assertThat(done).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5);
    }
}
