package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.mesh.Fixture;
import io.ibid.acceptance.mesh.Fixture.Member;
import io.ibid.runtime.diagnosis.Cause;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class WrongClockDiagnosisTest {
    private static final String CLOCK_FINDINGS = "SELECT * FROM system:sync_diagnosis WHERE cause = 'wrong_clock'";

    @TempDir
    private Path folder;

    @Test
    void both_sides_report_a_wrong_clock_until_it_is_corrected() throws Exception {
        WrongClock clock = new WrongClock(folder);
        clock.jumpTo(Duration.ofHours(3));
        try (Fixture fixture = new Fixture();
                Team team = new Team(folder)) {
            Member till = fixture.peer("till").subscribe(Fixture.CARS).start();
            String address = till.address();
            String[] arguments = {
                "peer",
                "--data",
                team.data("fast").toString(),
                "--http",
                "127.0.0.1:0",
                "--api-key",
                Child.API_KEY,
                "--connect",
                address,
                "--subscribe",
                Fixture.CARS
            };
            try (Child fast = Child.startWithClock("fast", folder, clock, arguments)) {
                assertThat(till.awaitCauses(Cause.WRONG_CLOCK).getFirst()).contains("3 hours ahead of this peer's");
                team.awaitCount(fast, CLOCK_FINDINGS + " AND message LIKE '%3 hours behind%'", 1);

                clock.jumpTo(Duration.ZERO);
                team.awaitCount(fast, CLOCK_FINDINGS, 0);
                till.awaitHealthy(1);
            }
        }
    }
}
