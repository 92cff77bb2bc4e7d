package io.ibid.bench;

import java.time.Duration;
import java.util.List;

/** A benchmark with the rounds, the warm-up and the stores that a run gives it. */
record Step(Benchmark benchmark, int rounds, Duration warmUp, List<StoreVariant> stores) {

    Step(Benchmark benchmark, int rounds, Duration warmUp) {
        this(benchmark, rounds, warmUp, List.of(StoreVariant.ROCKSDB));
    }

    Step withAllStores() {
        return new Step(benchmark, rounds, warmUp, List.of(StoreVariant.values()));
    }

    static Step warmed(Benchmark benchmark, Duration warmUp) {
        return new Step(benchmark, Settings.ROUNDS_MIN, warmUp);
    }

    static Step unwarmed(Benchmark benchmark, int rounds) {
        return new Step(benchmark, rounds, Duration.ZERO);
    }
}
