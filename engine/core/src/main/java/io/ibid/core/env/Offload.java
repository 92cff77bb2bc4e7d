package io.ibid.core.env;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs blocking or long work off the loop, and returns its outcome to the loop. Production uses a bounded pool of
 * threads, and the simulation runs the work inline.
 */
public interface Offload {

    /**
     * Runs {@code work} off the loop, then {@code done} as a later task of the loop (never from within this call) with
     * null or the exception that {@code work} threw.
     */
    void run(Runnable work, Consumer<@Nullable Throwable> done);

    /**
     * As {@link #run(Runnable, Consumer)}, for work that holds a lock.
     *
     * @param release runs on any thread, as soon as no task that is posted to the loop can overtake {@code done}
     */
    default void run(Runnable work, Consumer<@Nullable Throwable> done, Runnable release) {
        run(work, failure -> {
            done.accept(failure);
            release.run();
        });
    }
}
