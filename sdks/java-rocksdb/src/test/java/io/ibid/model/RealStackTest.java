package io.ibid.model;

import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a {@link Scenario} for each seed. The folders, logs and heap dumps of a seed that fails are kept.
 *
 * <ul>
 *   <li>{@code -Dibid.long=true} runs more seeds.
 *   <li>{@code -Dibid.model.seeds=7} or {@code =100..199} chooses the seeds.
 *   <li>{@code -Dibid.model.jars=CLASSPATH} runs the peers on the jars of another version.
 *   <li>{@code -Dibid.model.heap=MIB} gives all peers this heap.
 *   <li>{@code -Dibid.store=sorted-files} or {@code =rocksdb} gives all peers this store.
 * </ul>
 */
@Tag("long")
class RealStackTest {
    static LongStream seeds() {
        String chosen = System.getProperty("ibid.model.seeds", Boolean.getBoolean("ibid.long") ? "1..10" : "1");
        String[] ends = chosen.split("\\.\\.", -1);
        return LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void two_peers_behave_like_plain_maps(long seed, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) {
        try (Scenario scenario = new Scenario(seed, folder)) {
            scenario.run();
        }
    }
}
