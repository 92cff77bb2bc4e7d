package io.ibid.bench;

import java.time.Duration;

/** A benchmark with the rounds and the warm-up that a run gives it. */
record Step(Benchmark benchmark, int rounds, Duration warmUp) {

    static Step warmed(Benchmark benchmark, Duration warmUp) {
        return new Step(benchmark, Settings.ROUNDS_MIN, warmUp);
    }

    static Step unwarmed(Benchmark benchmark, int rounds) {
        return new Step(benchmark, rounds, Duration.ZERO);
    }
}
