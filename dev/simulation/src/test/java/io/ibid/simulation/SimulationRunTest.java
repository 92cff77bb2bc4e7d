package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.oracle.Shares;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Peers that write, sync and fail in virtual time. No change may be lost, partly visible or out of order, and all peers
 * must converge.
 */
class SimulationRunTest {
    private static final int RUNS = Boolean.getBoolean("ibid.long") ? 20 : 6;

    /** Disks fail often in these runs, and their log would fill pages. */
    @BeforeAll
    static void silenceLogs() {
        ((Logger) LoggerFactory.getLogger("io.ibid")).setLevel(Level.OFF);
    }

    private static List<SimulationRun.Report> run(long first, long last) {
        return run(first, last, RunOptions.USUAL);
    }

    static List<SimulationRun.Report> run(long first, long last, RunOptions options) {
        List<SimulationRun.Report> reports = new ArrayList<>();
        SimulationRuns.run(first, last, options, 0, report -> {
            if (report.violation() != null) {
                fail(report + "\n" + String.join("\n", report.trace()), report.violation());
            }
            reports.add(report);
        });
        return reports;
    }

    static void assertMinimumShares(List<SimulationRun.Report> storms) {
        Map<String, Shares.Share> shares = new TreeMap<>();
        storms.forEach(storm ->
                storm.shares().forEach((invariant, share) -> shares.merge(invariant, share, Shares.Share::plus)));
        assertThat(Shares.shortfalls(shares)).as(Shares.describe(shares)).isEmpty();
    }

    @Test
    @Tag("slow")
    void runs_keep_every_invariant_and_a_seed_is_one_run() {
        List<SimulationRun.Report> reports = run(0, RUNS - 1);
        assertThat(reports).extracting(SimulationRun.Report::traceHash).doesNotHaveDuplicates();
        assertThat(run(0, RUNS / 2 - 1)).isEqualTo(reports.subList(0, RUNS / 2));
    }

    /** {@link SyncThresholdTest} has the storms. */
    @Test
    @Tag("slow")
    void runs_with_tiny_thresholds_and_restored_folders_keep_every_invariant() {
        run(0, RUNS / 2 - 1, RunOptions.USUAL.tiny());
    }

    @Test
    @Tag("slow")
    void storms_that_damage_files_keep_every_invariant() {
        RunOptions options = RunOptions.STORMY.tiny();
        long destroyedWrites = 0;
        for (long seed = 0; seed < 40 || (destroyedWrites == 0 && seed < 400); seed++) {
            if (options.plan(seed).damagesFiles()) {
                Shares.Share destroyed =
                        run(seed, seed, options).getFirst().shares().get("I20");
                destroyedWrites += destroyed == null ? 0 : destroyed.checked();
            }
        }
        assertThat(destroyedWrites).isPositive();
    }

    /** {@link RuleTest} runs the first forty. */
    @Test
    @Tag("long")
    void forty_storms_break_no_invariant() {
        run(41, 80, RunOptions.STORMY);
    }

    @Test
    @Tag("long")
    void thousands_of_runs_keep_every_invariant() {
        run(20, Long.getLong("ibid.seeds", 5_200));
        run(10, 29, RunOptions.USUAL.tiny());
        assertMinimumShares(run(0, 5_000, RunOptions.STORMY));
    }

    /** Byte for byte, the numbers of commits and the times included. */
    @Test
    @Tag("slow")
    void a_trace_is_repeated() {
        List<String> one = new ArrayList<>();
        List<String> other = new ArrayList<>();
        SimulationRun.run(4, RunOptions.STORMY, one::add);
        SimulationRun.run(4, RunOptions.STORMY, other::add);
        assertThat(one).hasSizeGreaterThan(100).isEqualTo(other);
    }

    @Test
    @Tag("slow")
    void a_run_that_goes_wrong_is_found_again_in_a_smaller_one() {
        for (long seed = 0; seed < 20; seed++) {
            SimulationRun.Report small =
                    Shrinking.shrink(seed, new RunOptions(0, Ablation.UNIT_IN_TWO_COMMITS, false), line -> {});
            if (small != null) {
                assertThat(small.violation()).isNotNull();
                assertThat(small.steps())
                        .isLessThan(
                                SimulationRun.run(RunOptions.USUAL.plan(seed)).steps());
                return;
            }
        }
        fail("twenty runs with units in two commits keep every invariant");
    }
}
