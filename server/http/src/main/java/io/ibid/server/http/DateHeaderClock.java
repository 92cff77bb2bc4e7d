package io.ibid.server.http;

import io.helidon.http.DateTime;
import io.ibid.peer.platform.FullHeap;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the web server's thread alive that renews the header {@code Date} each second. A full heap would end it, and
 * every later response would have the same date. Stateless.
 */
final class DateHeaderClock {
    private static final Logger LOG = LoggerFactory.getLogger(DateHeaderClock.class);

    private static final String THREAD = "helidon-http-timer";
    private static final long PERIOD_NS = 1_000_000_000L;

    private DateHeaderClock() {}

    static void outlastFullHeap() {
        thread().ifPresent(DateHeaderClock::guard);
    }

    private static Optional<Thread> thread() {
        DateTime.timestamp(); // starts it
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] threads = new Thread[2 * root.activeCount() + 16];
        return Arrays.stream(threads, 0, root.enumerate(threads))
                .filter(thread -> thread.getName().equals(THREAD))
                .findFirst();
    }

    /**
     * A handler runs on the failed thread before that ends. A timer has dropped its task by then, so the handler does
     * that work from then on. It starts in a full heap, so all that it needs is loaded here.
     */
    private static void guard(Thread timer) {
        Runnable update;
        try {
            Class<?> helper = Class.forName("io.helidon.http.DateTimeHelper");
            update = MethodHandleProxies.asInterfaceInstance(
                    Runnable.class,
                    MethodHandles.privateLookupIn(helper, MethodHandles.lookup())
                            .findStatic(helper, "update", MethodType.methodType(void.class)));
        } catch (ReflectiveOperationException closed) { // as on the module path
            LOG.debug("The header Date will stop if the heap is ever full: {}", closed.getMessage());
            return;
        }
        FullHeap.outlast(update::run);
        FullHeap.MainLoop<RuntimeException> loop = () -> {
            while (true) {
                update.run();
                LockSupport.parkNanos(PERIOD_NS);
            }
        };
        timer.setUncaughtExceptionHandler((thread, failure) -> FullHeap.outlast(loop));
    }
}
