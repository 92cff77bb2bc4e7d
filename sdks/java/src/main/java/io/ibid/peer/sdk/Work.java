package io.ibid.peer.sdk;

import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The work behind a completion stage. It may continue on other threads once it has begun. */
public interface Work<T> {
    /**
     * @param outcome receives the result or the failure, and null for the other argument. Call it once, on any thread,
     *     unless this method throws
     */
    void begin(BiConsumer<? super @Nullable T, ? super @Nullable Throwable> outcome) throws Exception;

    /** Returns work that blocks the thread which begins it. */
    static <T> Work<T> blocking(Callable<T> task) {
        return outcome -> outcome.accept(task.call(), null);
    }

    /** Returns work that blocks a thread of the executor. */
    static <T> Work<T> on(Executor executor, Callable<T> task) {
        return outcome -> executor.execute(() -> start(blocking(task), outcome));
    }

    /** Begins the work, and passes on what it throws as its outcome. */
    static <T> void start(Work<T> work, BiConsumer<? super @Nullable T, ? super @Nullable Throwable> outcome) {
        try {
            work.begin(outcome);
        } catch (Throwable e) { // the failure completes the stage
            outcome.accept(null, e);
        }
    }
}
