package io.ibid.core.sync.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.PeerKey;
import io.ibid.core.sync.connection.Admission.ViolationBackoff;
import org.junit.jupiter.api.Test;

class ViolationBackoffTest {
    private static final PeerKey RUDE = key(1);

    private final ViolationBackoff penalties = new ViolationBackoff();

    private static PeerKey key(int number) {
        byte[] bytes = new byte[33];
        bytes[0] = 2;
        bytes[1] = (byte) number;
        bytes[2] = (byte) (number >> 8);
        return PeerKey.of(bytes);
    }

    @Test
    void each_violation_doubles_the_time_up_to_ten_minutes() {
        long now = 0;
        for (long length = 1_000; length < 600_000; length *= 2) {
            penalties.add(RUDE, "what it did", now);
            assertThat(penalties.remainingMs(RUDE, now)).isEqualTo(length);
            assertThat(penalties.remainingMs(RUDE, now + length)).isZero();
            now += length;
        }
        for (int i = 0; i < 5; i++) {
            penalties.add(RUDE, "what it did last", now);
            assertThat(penalties.remainingMs(RUDE, now)).isEqualTo(600_000);
            now += 600_000;
        }
        assertThat(penalties.cause(RUDE)).isEqualTo("what it did last");
    }

    @Test
    void an_hour_without_a_violation_resets_the_penalty() {
        penalties.add(RUDE, "once", 0);
        penalties.add(RUDE, "twice", 2_000);
        penalties.add(RUDE, "much later", 4_000 + 3_600_001);
        assertThat(penalties.remainingMs(RUDE, 4_000 + 3_600_001)).isEqualTo(1_000);
    }

    @Test
    void a_full_list_takes_no_further_peers() {
        for (int i = 0; i < 2_000; i++) {
            penalties.add(key(i + 2), "a crowd", 0);
        }
        assertThat(penalties.remainingMs(key(2), 0)).isEqualTo(1_000);
        assertThat(penalties.remainingMs(key(1_999), 0)).isZero();
        assertThat(penalties.remainingMs(RUDE, 0)).isZero();
    }
}
