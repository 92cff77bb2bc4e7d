package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.ThresholdGroup;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("slow")
class FailoverRunTest {
    private final ThresholdCoverage coverage = new ThresholdCoverage();

    @BeforeAll
    static void silenceLogs() {
        ((Logger) LoggerFactory.getLogger("io.ibid")).setLevel(Level.OFF);
    }

    private FailoverRun.Report run(long seed, Ablation ablation) {
        return FailoverRun.run(seed, ablation, coverage, line -> {});
    }

    private Set<String> eventsOfIntactRuns(long firstSeed, long lastSeed) {
        Set<String> events = new TreeSet<>();
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            FailoverRun.Report report = run(seed, Ablation.NONE);
            if (report.violation() != null) {
                throw new AssertionError(String.join("\n", report.trace()) + "\n" + report, report.violation());
            }
            report.events().keySet().stream()
                    .filter(event -> report.count(event) > 0)
                    .forEach(events::add);
        }
        return events;
    }

    @Test
    void the_invariants_hold_under_every_fault() {
        assertThat(eventsOfIntactRuns(1, 48))
                .contains("two leaders", "deaf", "torn", "power cut", "lost disk", "restore", "truncate", "refusal")
                .contains("cluster/outcome-unknown", "cluster/unavailable");
        assertThat(coverage.gaps(ThresholdGroup.REPLICATION.members())).isEmpty();
    }

    @Test
    @Tag("long")
    void the_invariants_hold_for_many_seeds() {
        assertThat(eventsOfIntactRuns(9, 500)).contains("torn");
    }

    @Test
    void a_leader_without_fencing_is_caught() {
        Ablation unfenced = Rule.IGNORE_DEPOSING_CLAIM.ablation();
        assertThat(LongStream.rangeClosed(1, 10)
                        .mapToObj(seed -> run(seed, unfenced).violation()))
                .anyMatch(
                        violation -> violation != null && violation.invariant().equals("C1"));
    }

    @Test
    void a_seed_repeats_its_run() {
        assertThat(run(3, Ablation.NONE).hash()).isEqualTo(run(3, Ablation.NONE).hash());
    }
}
