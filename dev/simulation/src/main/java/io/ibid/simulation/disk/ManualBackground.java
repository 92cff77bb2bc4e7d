package io.ibid.simulation.disk;

import io.ibid.core.storage.sorted.Background;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Holds a store's background steps until the caller runs them. It ignores their delays. Thread-safe. */
public final class ManualBackground implements Background {
    private static final int STEPS_MAX = 100_000;

    private final List<Runnable> steps = Collections.synchronizedList(new ArrayList<>());

    @Override
    public void schedule(long delayMs, Runnable step) {
        steps.add(step);
    }

    /** Runs any one of the waiting steps. */
    public void runOne(Random random) {
        Runnable step;
        synchronized (steps) {
            step = steps.isEmpty() ? () -> {} : steps.remove(random.nextInt(steps.size()));
        }
        step.run();
    }

    /** Runs steps until the store is idle. */
    public void runAll() {
        for (int count = 0; !steps.isEmpty(); count++) {
            if (count == STEPS_MAX) {
                throw new AssertionError("the store is not idle after " + count + " background steps");
            }
            steps.remove(0).run();
        }
    }
}
