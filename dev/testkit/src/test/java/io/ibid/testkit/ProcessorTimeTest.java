package io.ibid.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProcessorTimeTest {
    private static final Duration LIMIT = Duration.ofMillis(100);

    @Test
    void endless_work_fails() {
        assertThatThrownBy(() -> ProcessorTime.atMost(LIMIT, () -> {
                    while (!Thread.interrupted()) {
                        Thread.onSpinWait();
                    }
                }))
                .hasMessageContaining("more than 100 ms");
    }

    @Test
    void time_without_the_processor_does_not_count() {
        assertThatCode(() -> ProcessorTime.atMost(LIMIT, () -> Thread.sleep(200)))
                .doesNotThrowAnyException();
    }

    @Test
    void a_failure_of_the_work_reaches_the_caller() {
        assertThatThrownBy(() -> ProcessorTime.atMost(
                        Wait.LIMIT, () -> assertThat("left").isEqualTo("right")))
                .hasMessageContaining("left");
    }
}
