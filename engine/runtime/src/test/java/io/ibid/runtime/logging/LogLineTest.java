package io.ibid.runtime.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.OffsetDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.Level;

class LogLineTest {
    @ParameterizedTest
    @CsvSource({
        "2026-01-02T00:00Z, 2026-01-02T00:00:00.000000+00:00",
        "2026-01-02T03:04:05.00012-03:30, 2026-01-02T03:04:05.000120-03:30",
        "2026-12-31T23:59:59.999999999+14:00, 2026-12-31T23:59:59.999999+14:00"
    })
    void a_timestamp_has_microseconds_and_a_numeric_offset(OffsetDateTime time, String expected) {
        assertThat(new LogLine(time, Level.INFO, "sync", "started", null).text())
                .isEqualTo(expected + " INFO sync: started");
    }
}
