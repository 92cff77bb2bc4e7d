package io.ibid.simulation;

import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.machine.RunTuning;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.oracle.Violation;
import io.ibid.simulation.team.Checks;
import io.ibid.simulation.team.TeamDay;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One seeded run in which memberships change at random, under the faults of devices, networks and servers.
 * docs/internals/verification.md lists its invariants M1 to M8.
 *
 * @param counts what the oracles have checked and exempted, and how often the rarer events occurred
 * @param trace the last lines of the trace
 * @param hash the hash of the whole trace
 */
public record TeamRun(
        long seed, SortedMap<String, Long> counts, @Nullable Violation violation, List<String> trace, long hash) {
    private static final int CREDENTIAL_BYTES = 2_500;

    /**
     * Runs one seed. Odd seeds have tiny thresholds. Credentials are always small, so that a few memberships fill one.
     *
     * @param listener receives every line of the trace
     */
    public static TeamRun run(long seed, Ablation ablation, Consumer<String> listener) {
        Tuning tuning = seed % 2 == 0 ? Tuning.production() : Tuning.tiny(seed);
        return RunTuning.run(
                tuning.with(TransportThreshold.PERMISSIONS_BYTES, CREDENTIAL_BYTES)
                        .with(ablation),
                () -> play(seed, UnaryOperator.identity(), listener));
    }

    /** @param planted alters each message that the server receives, to test the oracles */
    static TeamRun play(long seed, UnaryOperator<Message> planted, Consumer<String> listener) {
        VirtualTime time = new VirtualTime();
        Trace trace = new Trace(time, listener);
        Checks checks = new Checks();
        Violation violation = null;
        try {
            new TeamDay(time, new SplittableRandom(seed), trace::add, checks).play(planted);
        } catch (Violation found) {
            violation = found;
        } catch (RuntimeException | AssertionError broken) { // an assertion of the database has failed
            violation = new Violation("broken", broken);
        }
        return new TeamRun(seed, checks.counts(), violation, trace.last(), trace.hash());
    }

    private long checksOf(String invariant) {
        return counts.entrySet().stream()
                .filter(count ->
                        count.getKey().startsWith(invariant) && !count.getKey().contains("exempt"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    @Override
    public String toString() {
        return "seed " + seed + ": checked " + checksOf("M1") + " sent, " + checksOf("M2") + " accepted, "
                + checksOf("M3") + " delivered and " + checksOf("M4") + " final versions: "
                + (violation == null ? "no violations" : violation.getMessage());
    }
}
