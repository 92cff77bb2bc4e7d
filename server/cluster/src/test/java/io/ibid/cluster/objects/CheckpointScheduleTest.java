package io.ibid.cluster.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckpointScheduleTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # waits for growth, checkpoints, age in hours, outdated, erased, bytes of the log, reason
            true,  2,   1, true,  false, 249, NOT_DUE
            true,  2,   1, true,  false, 250, GROWTH
            true,  2, 167, true,  false,   1, NOT_DUE
            true,  2, 168, true,  false,   1, AGE
            true,  2, 999, false, false,   1, NOT_DUE
            true,  2,   1, false, true,    0, ERASURE
            true,  1,   1, true,  false,   1, TOO_FEW
            false, 2,   1, true,  false,   1, INTERVAL
            false, 2,   1, false, false,   1, NOT_DUE
            """)
    void a_store_of_a_thousand_bytes_gets_a_checkpoint_only_for_a_reason(
            boolean waitsForGrowth,
            int count,
            int ageHours,
            boolean isOutdated,
            boolean isErased,
            long logBytes,
            CheckpointSchedule.Reason reason) {
        var schedule = new CheckpointSchedule(Duration.ofMinutes(10), waitsForGrowth);
        var coverage = new CheckpointSchedule.Coverage(count, Duration.ofHours(ageHours), isOutdated, isErased);

        assertThat(schedule.decide(coverage, () -> 1_000, bytes -> logBytes >= bytes))
                .isEqualTo(reason);
    }
}
