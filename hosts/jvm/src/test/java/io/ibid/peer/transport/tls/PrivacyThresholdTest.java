package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.threshold.Tuning;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrivacyThresholdTest {
    @Test
    void both_sides_of_every_threshold_are_reached() throws Exception {

        Tuning tuning = Tuning.production().with(TransportThreshold.RESUMABLE_SESSIONS, 1);

        try (Tuning.Scope scope = tuning.install()) {
            RadioSessions sessions = new RadioSessions(Identity.ANONYMOUS);
            for (String name : List.of("first", "second")) {

                sessions.put(name, new TlsContext(Identity.ANONYMOUS, null, null));
            }

            assertThat(sessions.take("first")).isNull();
            assertThat(sessions.take("second")).isNotNull();
        }

        assertThat(tuning.coverage().gaps(ThresholdGroup.PRIVACY.members())).isEmpty();
    }
}
