package io.ibid.simulation;

import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.kernel.Histories;
import io.ibid.simulation.oracle.MessageLog;
import io.ibid.simulation.scenario.Bias;
import io.ibid.simulation.scenario.LoginScenario;
import io.ibid.simulation.scenario.ResetScenarios;
import io.ibid.simulation.scenario.RunPlan;
import io.ibid.simulation.scenario.Scenarios;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Many runs, one after the other for who looks at them, several at once for the machine. Runs have nothing in common.
 */
public final class SimulationRuns {
    private static final int AHEAD = 4;

    private SimulationRuns() {}

    /**
     * Runs the runs of a range of seeds, each on one thread.
     *
     * @param last the last seed, inclusive
     * @param histories of single documents before each run: they show what is wrong although all agree on it
     * @param each gets the reports in the order of the seeds, up to the first with a violation
     */
    public static void run(
            long first, long last, RunOptions options, int histories, Consumer<SimulationRun.Report> each) {
        inOrder(first, last, seed -> run(seed, options, histories), report -> {
            each.accept(report);
            return report.violation() == null;
        });
    }

    private static SimulationRun.Report run(long seed, RunOptions options, int histories) {
        String wrong = Histories.violation(seed * histories, histories, options.ablation());
        return wrong == null ? SimulationRun.run(options.plan(seed)) : SimulationRun.Report.ofHistory(seed, wrong);
    }

    /**
     * Runs one run of many peers who all have the same documents, each linked with about three others, while some of
     * them come and go.
     *
     * @param progress is told now and then how far it is, for people who wait
     */
    public static SimulationRun.Report crowd(long seed, int peers, int documents, Consumer<String> progress) {
        SplittableRandom random = new SplittableRandom(seed);
        SplittableRandom course = random.split();
        return SimulationRun.run(Scenarios.plan(
                seed,
                Ablation.NONE,
                Scenarios.crowd(random, peers),
                stage -> Scenarios.floods(stage, course, peers, documents, progress)));
    }

    /**
     * Plays the scenarios to which chance hardly ever leads, a run for each, with every rule in place.
     *
     * @param each gets the reports, up to the first with a violation
     */
    public static void scenarios(long seed, Consumer<SimulationRun.Report> each) {
        List<RunPlan> plans = new ArrayList<>(ResetScenarios.plans(seed));
        Arrays.stream(Ablation.values())
                .filter(rule -> Scenarios.of(rule) != null)
                .forEach(rule -> plans.add(Bias.plan(seed, 0, rule, Ablation.NONE)));
        inOrder(0, plans.size() - 1, scenario -> SimulationRun.run(plans.get((int) scenario)), report -> {
            each.accept(report);
            return report.violation() == null;
        });
    }

    /** Plays a device whose rights are narrowed, whose login expires, and whose login is revoked. */
    public static SimulationRun.Report logins(long seed) {
        return SimulationRun.run(LoginScenario.plan(seed));
    }

    /** What peers can say to each other and none of those said in these runs. */
    public static List<String> unseen(SortedSet<String> messages) {
        return MessageLog.ALL.stream()
                .filter(message -> !messages.contains(message))
                .toList();
    }

    /** Computes something for each number on all cores, and hands it over in order until told to stop. */
    static <T> void inOrder(long first, long last, LongFunction<T> work, Predicate<T> goesOn) {
        int threads = Runtime.getRuntime().availableProcessors();
        ArrayDeque<Future<T>> running = new ArrayDeque<>();
        try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            long next = first;
            for (boolean more = true; more && (next <= last || !running.isEmpty()); ) {
                while (next <= last && running.size() < threads + AHEAD) {
                    long seed = next++;
                    running.add(pool.submit(() -> work.apply(seed)));
                }
                more = goesOn.test(resultOf(running.remove()));
            }
            running.forEach(future -> future.cancel(false));
        }
    }

    private static <T> T resultOf(Future<T> future) {
        try {
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while simulations ran", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a simulation failed", e.getCause());
        }
    }
}
