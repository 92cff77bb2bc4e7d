package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.kernel.Histories;
import io.ibid.simulation.oracle.Shares;
import io.ibid.simulation.scenario.Bias;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Tests the oracles: they must detect a run in which one rule is disabled, and only because it is disabled. */
@Tag("slow")
class RuleTest {
    private static final int SEEDS = 100;

    @BeforeAll
    static void silenceLogs() {
        ((Logger) LoggerFactory.getLogger("io.ibid")).setLevel(Level.OFF);
    }

    /** The rules that the histories of single documents, failovers or teams check have their own tests. */
    static Stream<Rule> rules() {
        return Arrays.stream(Rule.values())
                .filter(rule -> rule != Rule.IGNORE_DEPOSING_CLAIM && !rule.needsTeams())
                .filter(rule -> rule == Rule.SKIP_FLOOR_CHECK
                        || rule == Rule.KEEP_ACTOR_AFTER_EVICT
                        || rule == Rule.DROP_LOSING_SIBLINGS
                        || !Histories.rules().contains(rule.ablation()));
    }

    /**
     * The same run with the rule enabled must hold every invariant. Otherwise the run itself would be wrong, and not
     * the missing rule.
     */
    @ParameterizedTest
    @MethodSource("rules")
    @Tag("long")
    void a_missing_rule_is_found_within_a_hundred_seeds(Rule rule) {
        SimulationRun.Report wrong = firstWrong(rule);
        assertThat(SimulationRun.run(Bias.plan(wrong.seed(), 0, rule.ablation(), Ablation.NONE))
                        .violation())
                .isNull();
    }

    /** A message type that is never sent is never tested. */
    @Test
    void intact_scenarios_with_a_few_storms_reach_every_kind_of_message() {
        TreeSet<String> said = new TreeSet<>();
        SimulationRuns.scenarios(1, report -> {
            assertThat(report.violation()).as(report.toString()).isNull();
            said.addAll(report.messages());
        });
        assertThat(SimulationRuns.unseen(said))
                .as("random runs seldom reject a token")
                .noneMatch(message -> message.startsWith("RESET"));
        FirstStorms.REPORTS.forEach(report -> said.addAll(report.messages()));
        assertThat(SimulationRuns.unseen(said)).isEmpty();
    }

    /** An oracle that exempts too much finds nothing. */
    @Test
    void storms_check_the_minimum_share_of_each_invariant() {
        SimulationRunTest.assertMinimumShares(FirstStorms.REPORTS);
    }

    @Test
    void a_share_below_its_minimum_is_reported() {
        assertThat(Shares.shortfalls(Map.of("I2", new Shares.Share(74, 100), "I3", new Shares.Share(75, 100))))
                .contains("I2 has checked 74% of 100, not 75%", "I4 has checked nothing, not 99%")
                .noneMatch(line -> line.startsWith("I3 "));
    }

    /** Runs its storms at the first use, for all tests. */
    private static final class FirstStorms {
        static final List<SimulationRun.Report> REPORTS = SimulationRunTest.run(1, 40, RunOptions.STORMY);
    }

    /**
     * Runs the seeds sequentially, because most missing rules are detected in the first runs, and parallel runs would
     * be wasted.
     */
    private static SimulationRun.Report firstWrong(Rule rule) {
        for (long seed = 0; seed < SEEDS; seed++) {
            SimulationRun.Report report = SimulationRun.run(Bias.plan(seed, 0, rule.ablation(), rule.ablation()));
            if (report.violation() != null) {
                return report;
            }
        }
        throw new AssertionError("nobody misses " + rule + " in " + SEEDS + " runs");
    }

    @Test
    void rules_match_switches_one_to_one() {
        List<String> switches = Arrays.stream(Ablation.values())
                .filter(ablation -> ablation != Ablation.NONE)
                .map(Enum::name)
                .toList();
        assertThat(Arrays.stream(Rule.values()).map(Enum::name)).containsExactlyInAnyOrderElementsOf(switches);
    }

    @Test
    void a_rule_is_found_by_its_name() {
        assertThat(Rule.of("drop-queued-repairs")).contains(Rule.DROP_QUEUED_REPAIRS);
    }
}
