package io.ibid.simulation;

import io.ibid.simulation.oracle.Violation;
import io.ibid.simulation.scenario.RunPlan;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reduces a failing run to a small one that still fails: first to as few steps as possible, and then to the peers that
 * the failure needs.
 */
public final class Shrinking {

    private Shrinking() {}

    /**
     * Shrinks the run of a seed for as long as the same invariant fails, and then traces the smallest run.
     *
     * @param trace receives the legend and every line of the smallest run
     * @return null if the seed does not fail
     */
    public static SimulationRun.@Nullable Report shrink(long seed, RunOptions options, Consumer<String> trace) {
        RunPlan whole = options.plan(seed);
        SimulationRun.Report first = SimulationRun.run(whole);
        Violation violation = first.violation();
        if (violation == null) {
            return null;
        }
        String invariant = violation.invariant();
        SortedSet<Integer> absent = new TreeSet<>();
        long steps = fewest(whole, absent, first.steps(), invariant);
        // The invariants of a shop need all its peers.
        for (int peer = whole.peers() - 1; peer >= 0 && !whole.isShop(); peer--) {
            SortedSet<Integer> fewer = new TreeSet<>(absent);
            fewer.add(peer);
            if (isWrong(whole.only(steps, fewer), invariant)) {
                absent = fewer;
            }
        }
        steps = fewest(whole, absent, steps, invariant);
        trace.accept("# only the first " + steps + " steps, and without the peers " + absent);
        return SimulationRun.run(whole.only(steps, absent), trace);
    }

    /**
     * Finds the fewest failing steps by bisection. If failures are not monotonic in the number of steps, the result is
     * only a local minimum.
     */
    private static long fewest(RunPlan plan, SortedSet<Integer> absent, long enough, String invariant) {
        long tooFew = -1;
        long wrong = enough;
        while (wrong - tooFew > 1) {
            long middle = (tooFew + wrong) / 2;
            if (isWrong(plan.only(middle, absent), invariant)) {
                wrong = middle;
            } else {
                tooFew = middle;
            }
        }
        return wrong;
    }

    private static boolean isWrong(RunPlan plan, String invariant) {
        Violation violation = SimulationRun.run(plan).violation();
        return violation != null && violation.invariant().equals(invariant);
    }
}
