package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_SHORT_SCAN_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.testkit.Wait;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

final class LongRunnersTest {
    private static final int PROCESSORS = 2;

    private final LongRunners longRunners = new LongRunners(PROCESSORS);

    @Test
    void a_short_statement_runs_beside_a_long_one() {
        try (Tuning.Scope allAreLong = longAfterMs(0);
                LongRunners.Pace scan = longRunners.begin()) {
            scan.keep();
            try (Tuning.Scope allAreShort = longAfterMs(Wait.LIMIT_MS);
                    LongRunners.Pace lookup = longRunners.begin()) {
                lookup.keep(); // would wait for ever if it needed a permit
            }
        }
    }

    @Test
    void long_statements_take_turns() throws InterruptedException {
        CountDownLatch second = new CountDownLatch(1);
        try (Tuning.Scope allAreLong = longAfterMs(0);
                LongRunners.Pace first = longRunners.begin()) {
            first.keep();
            Thread other = Thread.ofPlatform().start(() -> runLong(second));
            Wait.until(other::getState, state -> state == Thread.State.WAITING || state == Thread.State.TERMINATED);
            assertThat(second.getCount()).isOne();

            Wait.until(() -> {
                first.keep(); // after a while this gives the permit to the other one
                return second.getCount() == 0;
            });
            other.join();
        }
    }

    private void runLong(CountDownLatch permitted) {
        try (LongRunners.Pace pace = longRunners.begin()) {
            pace.keep();
            permitted.countDown();
        }
    }

    private static Tuning.Scope longAfterMs(long ms) {
        return Tuning.production().with(HTTP_SHORT_SCAN_MS, ms).install();
    }
}
