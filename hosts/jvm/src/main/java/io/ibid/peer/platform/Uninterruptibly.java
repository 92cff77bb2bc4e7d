package io.ibid.peer.platform;

import org.jspecify.annotations.Nullable;

/**
 * Waits that an interrupt must not end, for example because the outcome of a write would be unknown. An interrupted
 * wait starts again, so a timed one must compute its deadline beforehand. The interrupt is restored afterwards.
 */
public final class Uninterruptibly {
    private Uninterruptibly() {}

    /** A wait without a result. */
    public interface Blocking {
        void run() throws InterruptedException;
    }

    /** A wait with a result. */
    public interface BlockingSupplier<T extends @Nullable Object, E extends Exception> {
        T get() throws InterruptedException, E;
    }

    public static void await(Blocking wait) {
        get(() -> {
            wait.run();
            return true;
        });
    }

    public static <T extends @Nullable Object, E extends Exception> T get(BlockingSupplier<T, E> wait) throws E {
        boolean wasInterrupted = false;
        try {
            while (true) {
                try {
                    return wait.get();
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
