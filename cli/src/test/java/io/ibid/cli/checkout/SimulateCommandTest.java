package io.ibid.cli.checkout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ibid.cli.Main;
import io.ibid.simulation.SimulationRuns;
import io.ibid.transfer.message.CommandFailure;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SimulateCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        return Main.run(new PrintWriter(out), new PrintWriter(err), arguments);
    }

    @Test
    @Tag("long")
    void a_seed_is_repeated_exactly() {
        assertThat(run("simulate", "--seed", "3", "--peers", "4")).isZero();
        assertThat(run("simulate", "--seed", "3", "--peers", "4")).isZero();
        String[] lines = out.toString().split("\n", -1);
        assertThat(lines[0]).startsWith("seed 3: ").isEqualTo(lines[1]);
    }

    @Test
    @Tag("slow")
    void a_broken_rule_is_reported_with_its_seed() {
        assertThat(run("simulate", "--seeds", "1..100", "--break", "unit-in-two-commits"))
                .isEqualTo(1);
        assertThat(err.toString()).startsWith("error: seed ").contains("repeat it with ./ibid simulate --seed ");
        assertThat(out.toString().lines().count()).isGreaterThan(2);
    }

    @Test
    @Tag("slow")
    void a_clean_run_logs_only_with_its_trace() {
        Logger engine = (Logger) LoggerFactory.getLogger("io.ibid");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        engine.addAppender(log);
        try {
            assertThat(run("simulate", "--seed", "2", "--storm", "--peers", "2"))
                    .isZero();
            assertThat(log.list).isEmpty();
            assertThat(run("simulate", "--seed", "2", "--storm", "--peers", "2", "--trace"))
                    .isZero();
            assertThat(log.list).isNotEmpty();
        } finally {
            engine.detachAppender(log);
        }
    }

    @Test
    void a_rule_of_the_kernel_is_missed_in_the_history_of_one_document() {
        assertThat(run("simulate", "--seeds", "1..100", "--break", "increment-opens-epoch"))
                .isEqualTo(1);
        assertThat(err.toString()).startsWith("error: seed ").contains("kernel history");
    }

    @Test
    @Tag("long")
    void the_trace_of_a_storm_tells_what_it_strikes_at() {
        assertThat(run("simulate", "--seed", "137", "--storm", "--trace")).isZero();

        assertThat(out.toString()).containsPattern("strike +[A-Z_]+ after [A-Z_]+ of peer-\\d+ to peer-\\d+");
    }

    @Test
    @Tag("slow")
    void a_cluster_passes_only_with_fencing() {
        assertThat(run("simulate", "--seed", "2", "--cluster")).isZero();
        assertThat(out.toString()).containsPattern("^seed 2: \\d+ terms, .*: no violations");
        assertThat(run("simulate", "--break", "ignore-deposing-claim")).isEqualTo(1);
        assertThat(err.toString()).contains("--break ignore-deposing-claim --cluster");
    }

    @Test
    @Tag("long")
    void teams_pass_only_with_the_gate() {
        assertThat(run("simulate", "--seed", "2", "--teams")).isZero();
        assertThat(out.toString())
                .containsPattern("^seed 2: checked .*: no violations")
                .contains("M1 versions: ");
        assertThat(run("simulate", "--break", "send-with-stale-sets")).isEqualTo(1);
        assertThat(err.toString()).contains("M1", "--break send-with-stale-sets --teams");
    }

    @Test
    void the_rules_are_listed() {
        assertThat(run("simulate", "--break", "list")).isZero();
        assertThat(out.toString())
                .containsPattern("I2 +show-chunks-before-cut, skip-floor-check, skip-departures")
                .containsPattern("I14 +read-clock-when-applying\n");
    }

    @Test
    @Tag("slow")
    void a_run_that_goes_wrong_is_shrunk() {
        assertThat(run("simulate", "--seed", "1", "--break", "unit-in-two-commits", "--shrink"))
                .isEqualTo(1);
        assertThat(out.toString()).contains("# only the first ").contains("  begin  ");
    }

    @Test
    @Tag("long")
    void the_long_form_reports_the_progress_of_both_its_parts() {
        assertThat(run("simulate", "--long", "--seeds", "7..9", "--peers", "2")).isZero();
        assertThat(out.toString().lines())
                .contains("seeds 7 to 9: no violations", "one run of 2 peers that share 1000 documents")
                .contains("  50 of 100 updates are written")
                .last()
                .asString()
                .startsWith("seed 7: 2 peers");
    }

    /** Two hundred runs would take minutes, so the test calls only the check of their results. */
    @Test
    void many_runs_in_which_something_was_never_said_have_failed() {
        TreeSet<String> messages = new TreeSet<>(SimulationRuns.unseen(new TreeSet<>()));
        SimulateCommand.requireAll(messages);
        messages.removeAll(List.of("NEED", "RESET CHAIN"));
        assertThatThrownBy(() -> SimulateCommand.requireAll(messages))
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        failure -> assertThat(failure.exitCode()).isEqualTo(1))
                .hasMessageContaining("were never sent: RESET CHAIN, NEED");
    }

    @Test
    void nonsense_is_refused() {
        assertThat(run("simulate", "--break", "everything")).isEqualTo(2);
        assertThat(run("simulate", "--seeds", "9..1")).isEqualTo(2);
        assertThat(run("simulate", "--seeds", "1-9")).isEqualTo(2);
        assertThat(run("simulate", "--seed", "1", "--seeds", "1..2")).isEqualTo(2);
        assertThat(run("simulate", "--peers", "1")).isEqualTo(2);
        assertThat(err.toString().lines()).allMatch(line -> line.startsWith("error: --"));
    }
}
