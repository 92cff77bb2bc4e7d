package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.scenario.Bias;
import io.ibid.simulation.scenario.ScenarioDriver;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A peer that loses the right to a document and gets it back, with other delays, disks and crashes each time. */
class PermissionTest {
    private static final int SEEDS = 40;

    @Test
    @Tag("slow")
    void storms_that_change_rights_keep_every_invariant() {
        SimulationRuns.inOrder(
                0,
                SEEDS - 1,
                seed -> SimulationRun.run(Bias.plan(seed, 0, Rule.KEEP_AFTER_RIGHT_ENDS.ablation(), Ablation.NONE)),
                report -> {
                    assertThat(report.violation()).as("seed %d", report.seed()).isNull();
                    assertThat(report.messages()).as("seed %d", report.seed()).contains("RESET RIGHTS");
                    return true;
                });
    }

    @Test
    void an_eviction_is_not_sent_to_a_peer_that_may_not_read_the_document() {
        Lab lab = new Lab();
        SimulatedPeer server = lab.peer(true);
        server.guard(SimulatedAuthority.allBut(ScenarioDriver.key("secret")));
        lab.start(server, List.of());
        lab.start(lab.peer(false), List.of(server));
        List<String> ids = List.of("t0-secret", "t0-open");
        lab.write(server, t -> ids.forEach(id -> Lab.insert(t, ScenarioDriver.COLLECTION, id)));
        lab.run(1_000);

        lab.write(server, t -> ids.forEach(id -> Lab.evict(t, ScenarioDriver.COLLECTION, id)));
        lab.run(1_000);

        assertThat(lab.sent)
                .flatMap(Lab.Sent::messages)
                .filteredOn(Message.Forget.class::isInstance)
                .containsExactly(new Message.Forget(1, List.of(ScenarioDriver.key("open"))));
    }
}
