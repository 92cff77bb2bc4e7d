package io.ibid.simulation;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Storms with new seeds. A seed changes its meaning with the code, so every finding becomes a directed test. */
@Tag("long")
class FreshStormsTest {
    @Test
    void fresh_storms_with_tiny_thresholds_keep_every_invariant() {
        long first = Long.getLong("ibid.firstStorm", new SplittableRandom().nextLong(1_000_000_000));
        long last = first + Long.getLong("ibid.storms", 5_000) - 1;
        System.out.println("fresh storms: ./ibid simulate --storm --thresholds tiny --seeds " + first + ".." + last);
        SimulationRunTest.silenceLogs();
        SimulationRunTest.run(first, last, RunOptions.STORMY.tiny());
    }
}
