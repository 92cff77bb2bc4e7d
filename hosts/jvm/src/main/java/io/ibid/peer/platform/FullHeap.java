package io.ibid.peer.platform;

import io.ibid.core.env.Logs;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/** Keeps a long-lived thread from ending because the heap was full for a moment. */
public final class FullHeap {
    private static final Logger LOG = Logs.of(FullHeap.class);
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private FullHeap() {}

    /** The main loop of a thread, which may be entered again after any of its steps has failed. */
    public interface MainLoop<E extends Exception> {
        void run() throws E;
    }

    /** Runs the loop until it returns, and starts it again after each {@link OutOfMemoryError}. */
    public static <E extends Exception> void outlast(MainLoop<E> loop) throws E {
        OutOfMemoryError failure = null;
        while (true) {
            try {
                if (failure != null) {
                    LockSupport.parkNanos(PAUSE_NS);
                    LOG.warn(
                            "The thread {} ran out of memory, and resumes its work: {}",
                            Thread.currentThread().getName(),
                            failure.getMessage());
                }
                loop.run();
                return;
            } catch (OutOfMemoryError full) {
                failure = full;
            }
        }
    }
}
