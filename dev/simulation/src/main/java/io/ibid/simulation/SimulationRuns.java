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

/** Executes many independent runs in parallel, and reports their results in order. */
public final class SimulationRuns {
    private static final int AHEAD = 4;

    private SimulationRuns() {}

    /**
     * Runs a range of seeds. Each run uses one thread.
     *
     * @param last the last seed, inclusive
     * @param histories the number of single-document histories before each run. They find wrong merge results on which
     *     all peers would agree
     * @param each receives the reports in the order of the seeds, up to the first one with a violation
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
     * Runs one large mesh in which all peers have the same documents. Each peer has about three links, and some peers
     * stop and restart.
     *
     * @param progress receives occasional progress messages
     */
    public static SimulationRun.Report crowd(long seed, int peers, int documents, Consumer<String> progress) {
        SplittableRandom random = new SplittableRandom(seed);
        SplittableRandom course = random.split();
        return SimulationRun.run(Scenarios.plan(
                seed,
                Ablation.NONE,
                Scenarios.crowd(random, peers),
                driver -> Scenarios.largeMeshUpdates(driver, course, peers, documents, progress)));
    }

    /**
     * Runs each scripted scenario once, with all rules enabled.
     *
     * @param each receives the reports, up to the first one with a violation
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

    /** Runs the scenario in which a device's rights are narrowed, its login expires, and its login is revoked. */
    public static SimulationRun.Report logins(long seed) {
        return SimulationRun.run(LoginScenario.plan(seed));
    }

    /** Returns the kinds of messages that a range of seeds should reach, but that are missing from {@code messages}. */
    public static List<String> unseen(SortedSet<String> messages) {
        return MessageLog.ALL.stream()
                .filter(message -> !messages.contains(message))
                .toList();
    }

    /**
     * Computes a result for each number on all cores, and passes the results in order to the predicate until it returns
     * false.
     */
    static <T> void inOrder(long first, long last, LongFunction<T> work, Predicate<T> continues) {
        int threads = Runtime.getRuntime().availableProcessors();
        ArrayDeque<Future<T>> running = new ArrayDeque<>();
        try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            long next = first;
            for (boolean more = true; more && (next <= last || !running.isEmpty()); ) {
                while (next <= last && running.size() < threads + AHEAD) {
                    long seed = next++;
                    running.add(pool.submit(() -> work.apply(seed)));
                }
                more = continues.test(resultOf(running.remove()));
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
