package io.ibid.simulation.machine;

import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.Tuning;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives each run its own thresholds and ablation. Several runs proceed in parallel, and all peers of one run share a
 * thread.
 */
public final class RunTuning {
    private static final ThreadLocal<@Nullable Tuning> OF_THREAD = new ThreadLocal<>();

    private RunTuning() {}

    /** Runs the work on this thread under the ablation, with the current thresholds. */
    public static <T> T run(Ablation ablation, Supplier<T> work) {
        return ablation.isOn() ? work.get() : run(Tuning.inForce().with(ablation), work);
    }

    /** Runs the work on this thread under a tuning. A null tuning keeps the current one. */
    public static <T> T run(@Nullable Tuning tuning, Supplier<T> work) {
        if (tuning == null) {
            return work.get();
        }
        // The scope stays open, since other runs may not have ended. Threads outside a run get production values.
        Tuning.install(OF_THREAD::get);
        Tuning outer = OF_THREAD.get();
        OF_THREAD.set(tuning);
        try {
            return work.get();
        } finally {
            OF_THREAD.set(outer);
        }
    }
}
