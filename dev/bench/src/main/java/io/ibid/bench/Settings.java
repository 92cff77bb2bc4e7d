package io.ibid.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * What holds for all rows of a run.
 *
 * @param rounds measured rounds of each side, after the warm-up
 * @param warmUp how long all sides take turns before ours continues until Java's compilers rest; zero where speed does
 *     not matter
 * @param large whether the large sizes are taken
 * @param folder an empty directory for the run's files, on the disk that is to be measured
 * @param stores for the rows that compare them
 */
public record Settings(int rounds, Duration warmUp, boolean large, Path folder, List<StoreVariant> stores) {

    static final int ROUNDS = 7;
    static final int ROUNDS_MIN = 5;
    static final Duration WARM_UP = Duration.ofSeconds(8);

    /** One round of the normal sizes on RocksDB, without a warm-up. */
    public static Settings trial(Path folder) {
        return new Settings(1, Duration.ZERO, false, folder, List.of(StoreVariant.ROCKSDB));
    }

    public Settings withAllStores() {
        return new Settings(rounds, warmUp, large, folder, List.of(StoreVariant.values()));
    }

    public boolean warms() {
        return !warmUp.isZero();
    }

    /** {@code normal}, or {@code large} with the large sizes. */
    public int size(int normal, int large) {
        return this.large ? large : normal;
    }
}
