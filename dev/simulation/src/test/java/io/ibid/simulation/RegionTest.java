package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.simulation.scenario.RegionScenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RegionTest {
    private static final int SEEDS = Boolean.getBoolean("ibid.long") ? 500 : 20;

    @Test
    void regional_servers_keep_every_invariant() {
        SimulationRuns.inOrder(0, SEEDS - 1, seed -> SimulationRun.run(RegionScenario.plan(seed)), report -> {
            assertThat(report.violation()).as("seed %d", report.seed()).isNull();
            return true;
        });
    }
}
