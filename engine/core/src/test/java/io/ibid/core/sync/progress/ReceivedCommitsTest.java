package io.ibid.core.sync.progress;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReceivedCommitsTest {
    private final ReceivedCommits twoSessions =
            ReceivedCommits.NONE.upTo(5).startingAt(100).upTo(9).startingAt(200).upTo(12);

    @Test
    void a_write_from_before_a_session_knows_nothing_that_the_session_brings() {
        assertThat(Stream.of(100, 101, 200, 201).map(twoSessions::at)).containsExactly(5L, 9L, 9L, 12L);
    }

    @Test
    void a_clock_that_was_set_back_voids_the_later_times() {
        assertThat(twoSessions.startingAt(50).at(60)).isEqualTo(12);
    }

    @Test
    void sessions_that_bring_nothing_displace_no_other() {
        ReceivedCommits received = twoSessions;
        for (int ms = 300; ms < 400; ms++) {
            received = received.startingAt(ms);
        }
        assertThat(received.at(100)).isEqualTo(5);
    }
}
