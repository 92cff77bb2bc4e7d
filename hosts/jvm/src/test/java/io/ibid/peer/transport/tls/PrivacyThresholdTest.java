package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.transport.TestKeys;
import io.ibid.testkit.Wait;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrivacyThresholdTest {
    @Test
    void both_sides_of_every_threshold_are_reached() throws Exception {
        LegacyDiallers diallers = new LegacyDiallers();
        Tuning tuning = Tuning.production()
                .with(TransportThreshold.EXPECTED_DIALLERS, 1)
                .with(TransportThreshold.RESUMABLE_SESSIONS, 1);
        try (Tuning.Scope scope = tuning.install()) {
            RadioSessions sessions = new RadioSessions(Identity.ANONYMOUS);
            for (String name : List.of("first", "second")) {
                diallers.expect(name, TestKeys.device().getPublic());
                sessions.put(name, new TlsContext(Identity.ANONYMOUS, null, null));
            }
            assertThat(diallers.isExpected("first")).isFalse();
            assertThat(diallers.isExpected("second")).isTrue();
            assertThat(sessions.take("first")).isNull();
            assertThat(sessions.take("second")).isNotNull();
        }
        try (Tuning.Scope scope = tuning.with(TransportThreshold.EXPECTED_DIALLER_MS, 1)
                .recordingTo(tuning.coverage())
                .install()) {
            Wait.until(() -> !diallers.isExpected("second"));
        }
        assertThat(tuning.coverage().gaps(ThresholdGroup.PRIVACY.members())).isEmpty();
    }
}
