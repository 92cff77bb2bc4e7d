package io.ibid.simulation;

import io.ibid.core.error.Ablation;
import io.ibid.simulation.kernel.Histories;
import io.ibid.simulation.oracle.MessageLog;
import io.ibid.simulation.scenario.Bias;
import io.ibid.simulation.scenario.LoginScenario;
import io.ibid.simulation.scenario.ResetScenarios;
import io.ibid.simulation.scenario.Scenarios;
import io.ibid.simulation.scenario.WorldPlan;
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

/** Many worlds, one after the other for who looks at them, several at once for the machine. Worlds have nothing in common. */
public final class Worlds {
    private static final int AHEAD = 4;

    private Worlds() {}

    /**
     * Runs the worlds of a range of seeds, each on one thread.
     *
     * @param last the last seed, inclusive
     * @param histories of single documents before each world: they show what is wrong although all agree on it
     * @param each gets the reports in the order of the seeds, up to the first with a violation
     */
    public static void run(long first, long last, Climate climate, int histories, Consumer<World.Report> each) {
        inOrder(first, last, seed -> run(seed, climate, histories), report -> {
            each.accept(report);
            return report.violation() == null;
        });
    }

    private static World.Report run(long seed, Climate climate, int histories) {
        String wrong = Histories.violation(seed * histories, histories, climate.ablation());
        return wrong == null ? World.run(climate.plan(seed)) : World.Report.ofHistory(seed, wrong);
    }

    /**
     * Runs one world of many peers who all have the same documents, each linked with about three others, while some of them come and go.
     *
     * @param progress is told now and then how far it is, for people who wait
     */
    public static World.Report crowd(long seed, int peers, int documents, Consumer<String> progress) {
        SplittableRandom random = new SplittableRandom(seed);
        SplittableRandom course = random.split();
        return World.run(Scenarios.plan(
                seed,
                Ablation.NONE,
                Scenarios.crowd(random, peers),
                stage -> Scenarios.floods(stage, course, peers, documents, progress)));
    }

    /**
     * Plays the scenes to which chance hardly ever leads, a world for each, with every rule in place.
     *
     * @param each gets the reports, up to the first with a violation
     */
    public static void scenes(long seed, Consumer<World.Report> each) {
        List<WorldPlan> plans = new ArrayList<>(ResetScenarios.plans(seed));
        Arrays.stream(Ablation.Switch.values())
                .filter(rule -> Scenarios.of(rule) != null)
                .forEach(rule -> plans.add(Bias.plan(seed, 0, Ablation.of(rule), Ablation.NONE)));
        inOrder(0, plans.size() - 1, scene -> World.run(plans.get((int) scene)), report -> {
            each.accept(report);
            return report.violation() == null;
        });
    }

    /** Plays a device whose rights are narrowed, whose login expires, and whose login is revoked. */
    public static World.Report logins(long seed) {
        return World.run(LoginScenario.plan(seed));
    }

    /** What peers can say to each other and none of those said in these worlds. */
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
            throw new IllegalStateException("interrupted while worlds ran", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a world broke down", e.getCause());
        }
    }
}
