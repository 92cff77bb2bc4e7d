package io.ibid.simulation;

import io.ibid.core.threshold.Tuning;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives each world its own thresholds. Worlds run in parallel, and all peers of one world run on one thread. */
final class WorldTuning {
    private static final ThreadLocal<@Nullable Tuning> OF_THREAD = new ThreadLocal<>();

    private WorldTuning() {}

    /** Runs a world on this thread under a tuning; with null, under the thresholds that are in force. */
    static <T> T run(@Nullable Tuning tuning, Supplier<T> world) {
        if (tuning == null) {
            return world.get();
        }
        // The scope stays open, since other worlds may still run. Threads outside a world get production values.
        Tuning.install(OF_THREAD::get);
        OF_THREAD.set(tuning);
        try {
            return world.get();
        } finally {
            OF_THREAD.remove();
        }
    }
}
