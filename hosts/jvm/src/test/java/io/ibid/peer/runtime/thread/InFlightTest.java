package io.ibid.peer.runtime.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Wait;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class InFlightTest {
    @Test
    void closing_drains_the_calls_in_flight() {
        InFlight calls = new InFlight();
        assertThat(calls.tryEnter()).isTrue();
        FutureTask<Boolean> closing = new FutureTask<>(() -> calls.close(2L * Wait.LIMIT_MS));
        Thread closer = new Thread(closing);
        closer.start();
        Wait.until(() -> closer.getState() == Thread.State.TIMED_WAITING);

        assertThat(calls.tryEnter()).isFalse();
        assertThat(calls.close(0)).isFalse();
        calls.exit();

        assertThat(closing).succeedsWithin(Wait.LIMIT).isEqualTo(true);
        assertThat(calls.isClosed()).isTrue();
    }
}
