package io.ibid.runtime;

import io.ibid.core.env.Offload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Computes a value off the loop. */
public final class Offloaded {
    private Offloaded() {}

    /** Returns an offload to the threads of an executor. */
    public static Offload to(Executor threads, Executor loop) {
        return (work, done) -> threads.execute(() -> {
            try {
                work.run();
                loop.execute(() -> done.accept(null));
            } catch (Throwable e) { // an application's driver may throw a checked exception
                loop.execute(() -> done.accept(e));
            }
        });
    }

    /** Runs the work off the loop, and then exactly one of the two callbacks on the loop. */
    public static <T> void run(Offload offload, Supplier<T> work, Consumer<T> done, Consumer<Throwable> failed) {
        List<T> result = new ArrayList<>(1);
        offload.run(() -> result.add(work.get()), failure -> {
            if (failure == null) {
                done.accept(result.get(0));
            } else {
                failed.accept(failure);
            }
        });
    }
}
