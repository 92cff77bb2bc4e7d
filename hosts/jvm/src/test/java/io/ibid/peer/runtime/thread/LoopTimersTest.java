package io.ibid.peer.runtime.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Wait;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LoopTimersTest {
    @Test
    void only_long_timers_wait_for_a_shared_slot() {
        assertThat(LoopTimers.slackMs(59_999, 1_000)).isZero();
        assertThat(LoopTimers.slackMs(60_000, 1_000)).isEqualTo(24_000);
        assertThat(LoopTimers.slackMs(60_000, -1_000)).isEqualTo(1_000);
    }

    @Test
    void a_timer_in_the_background_does_not_wake_the_loops_thread() {
        for (boolean isInBackground : new boolean[] {false, true}) {
            try (Loop loop = new Loop("loop", Throwable::printStackTrace);
                    LoopTimers timers = new LoopTimers(loop)) {
                timers.followPowerProfile(() -> isInBackground);
                CompletableFuture<String> thread = new CompletableFuture<>();
                timers.after(1, () -> thread.complete(Thread.currentThread().getName()));
                assertThat(thread).succeedsWithin(Wait.LIMIT).isEqualTo(isInBackground ? "ibid-timers" : "loop");
            }
        }
    }
}
