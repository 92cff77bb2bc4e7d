package io.ibid.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The settings that all rows of a run share.
 *
 * @param rounds the measured rounds of each side, after the warm-up
 * @param warmUp how long all sides alternate before Ibid continues alone until the JIT compilers are idle; zero if
 *     speed does not matter
 * @param large whether to use the large sizes
 * @param folder an empty directory for the run's files, on the disk to measure
 * @param stores the stores for the rows that compare stores
 */
public record Settings(int rounds, Duration warmUp, boolean large, Path folder, List<StoreVariant> stores) {

    static final int ROUNDS = 7;
    static final int ROUNDS_MIN = 5;
    static final Duration WARM_UP = Duration.ofSeconds(8);

    /** Returns settings for one round of the normal sizes on RocksDB, without a warm-up. */
    public static Settings trial(Path folder) {
        return new Settings(1, Duration.ZERO, false, folder, List.of(StoreVariant.ROCKSDB));
    }

    public Settings withAllStores() {
        return new Settings(rounds, warmUp, large, folder, List.of(StoreVariant.values()));
    }

    public boolean warms() {
        return !warmUp.isZero();
    }

    /** Returns {@code large} if the run uses the large sizes, otherwise {@code normal}. */
    public int size(int normal, int large) {
        return this.large ? large : normal;
    }
}
