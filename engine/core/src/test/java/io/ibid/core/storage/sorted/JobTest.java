package io.ibid.core.storage.sorted;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.HeapWait;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class JobTest {
    @Test
    void a_full_heap_loses_neither_the_scheduling_nor_the_run() {
        HeapWait.install(() -> {});
        AtomicInteger schedulings = new AtomicInteger();
        AtomicInteger runs = new AtomicInteger();
        Background background = (delayMs, task) -> {
            failFirst(schedulings);
            task.run();
        };

        new Job(background, () -> failFirst(runs)).schedule(0);

        assertThat(runs).hasValue(2);
    }

    private static void failFirst(AtomicInteger attempts) {
        if (attempts.incrementAndGet() == 1) {
            throw new OutOfMemoryError("planted");
        }
    }
}
