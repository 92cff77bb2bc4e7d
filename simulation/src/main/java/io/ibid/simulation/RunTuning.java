package io.ibid.simulation;

import io.ibid.core.threshold.Tuning;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives each run its own thresholds. Runs run in parallel, and all peers of one run run on one thread. */
final class RunTuning {
    private static final ThreadLocal<@Nullable Tuning> OF_THREAD = new ThreadLocal<>();

    private RunTuning() {}

    /** Runs a run on this thread under a tuning; with null, under the thresholds that are in force. */
    static <T> T run(@Nullable Tuning tuning, Supplier<T> run) {
        if (tuning == null) {
            return run.get();
        }
        // The scope stays open, since other runs may still run. Threads outside a run get production values.
        Tuning.install(OF_THREAD::get);
        OF_THREAD.set(tuning);
        try {
            return run.get();
        } finally {
            OF_THREAD.remove();
        }
    }
}
