package io.ibid.core.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private static List<Long> take(int count, Backoff backoff) {
        return Stream.generate(backoff::nextDelayMs).limit(count).toList();
    }

    @Test
    void the_delay_doubles_up_to_its_cap_until_a_reset() {
        Backoff backoff = new Backoff(100, 500);
        assertThat(backoff.delayMs()).isEqualTo(100);
        assertThat(take(4, backoff)).containsExactly(100L, 200L, 400L, 500L);
        assertThat(take(100, backoff)).containsOnly(500L);
        backoff.reset();
        assertThat(take(2, backoff)).containsExactly(100L, 200L);
    }

    @Test
    void a_changed_cap_applies_to_the_next_delay() {
        AtomicLong maxMs = new AtomicLong();
        Backoff backoff = new Backoff(100, delayMs -> Math.min(delayMs, maxMs.get()));
        assertThat(take(2, backoff)).containsOnly(0L);
        maxMs.set(300);
        assertThat(take(3, backoff)).containsExactly(100L, 200L, 300L);
    }
}
