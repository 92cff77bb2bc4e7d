package io.ibid.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WaitTest {
    @Test
    void the_first_wanted_value_is_returned() {
        AtomicInteger checks = new AtomicInteger();

        assertThat(Wait.until(checks::incrementAndGet, count -> count >= 3)).isEqualTo(3);
    }

    @Test
    void the_condition_runs_on_the_calling_thread() {
        assertThat(Wait.until(Thread::currentThread, any -> true)).isSameAs(Thread.currentThread());
    }

    @Test
    void a_timeout_shows_the_last_value_and_the_explanation() {
        Wait brief = Wait.explained(() -> "the log").atMost(Duration.ofMillis(300));

        assertThatThrownBy(() -> brief.untilValue(() -> "empty", "full"::equals))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("empty", "the log");
    }

    @Test
    void an_exception_ends_the_wait() {
        assertThatThrownBy(() -> Wait.until(() -> {
                    throw new IOException("gone");
                }))
                .isInstanceOf(IOException.class);
    }
}
