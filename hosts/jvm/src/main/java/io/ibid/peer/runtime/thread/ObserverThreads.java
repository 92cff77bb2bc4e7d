package io.ibid.peer.runtime.thread;

import static io.ibid.runtime.threshold.SdkThreshold.IDLE_THREAD_MS;
import static io.ibid.runtime.threshold.SdkThreshold.LISTENER_WATCHDOG_IDLE_CHECKS;
import static io.ibid.runtime.threshold.SdkThreshold.SLOW_LISTENER_NS;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Platform daemon threads for listeners.
 *
 * <p>A few threads share all deliveries: mostly a listener is done at once, and a thread each would cost the writer who
 * causes a thousand deliveries more than the deliveries themselves. But listeners are the application's code and may
 * block for as long as they like. So a thread that has been in one listener for {@code SLOW_LISTENER_NS} while others
 * wait is replaced, and ends when its listener does: a listener that blocks for ever holds a thread of its own and
 * delays the others no longer than that.
 */
public final class ObserverThreads implements Executor, AutoCloseable {

    /**
     * Ten deliveries a second, each alone, cost half a thousandth of a processor for this. The only processor has
     * something better to do.
     */
    private static final long LINGER_NS =
            Runtime.getRuntime().availableProcessors() > 1 ? TimeUnit.MICROSECONDS.toNanos(50) : 0;

    private final LinkedTransferQueue<Runnable> deliveries = new LinkedTransferQueue<>();
    private final Set<Worker> workers = ConcurrentHashMap.newKeySet();
    private final AtomicInteger sharing = new AtomicInteger();
    private final AtomicBoolean watching = new AtomicBoolean();
    private final ThreadFactory factory;
    private final int sharingMax;
    private volatile @Nullable Thread watch;
    private volatile boolean closed;

    public ObserverThreads(String name) {
        this(name, Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    }

    /** @param sharingMax how many threads share the deliveries, those in a listener that blocks not counted */
    ObserverThreads(String name, int sharingMax) {
        this.factory = StatementThread.factory(name);
        this.sharingMax = sharingMax;
    }

    /** Never blocks. After close nothing more is delivered. */
    @Override
    public void execute(Runnable delivery) {
        // A delivery that an idle thread takes at once waits for no listener, so the watchdog can sleep on.
        if (closed || deliveries.tryTransfer(delivery)) {
            return;
        }
        deliveries.put(delivery);
        // Another caller may take the last place, for a listener that blocks.
        boolean hasStarted = sharing.get() < sharingMax && share();
        if (!hasStarted && !deliveries.hasWaitingConsumer() && !watching.get() && watching.compareAndSet(false, true)) {
            wakeWatch();
        }
    }

    /** Starts a thread, unless all places are taken. */
    private boolean share() {
        if (sharing.incrementAndGet() > sharingMax) {
            sharing.decrementAndGet();
            return false;
        }
        start();
        return true;
    }

    private void start() {
        Worker worker = new Worker();
        workers.add(worker);
        factory.newThread(worker).start();
    }

    private void wakeWatch() {
        Thread known = watch;
        if (known == null) {
            known = factory.newThread(this::watch);
            watch = known;
            known.start();
        } else {
            LockSupport.unpark(known);
        }
    }

    private void watch() {
        int empty = 0;
        while (!closed) {
            empty = deliveries.isEmpty() ? empty + 1 : 0;
            if (!LISTENER_WATCHDOG_IDLE_CHECKS.isReachedBy(empty)) {
                replaceStuck();
                LockSupport.parkNanos(this, SLOW_LISTENER_NS.value());
            } else {
                empty = 0;
                watching.set(false);
                if (deliveries.isEmpty() || !watching.compareAndSet(false, true)) {
                    LockSupport.park(this);
                }
            }
        }
    }

    private void replaceStuck() {
        long now = System.nanoTime();
        for (Worker worker : workers) {
            if (!deliveries.isEmpty() && worker.isStuck(now) && worker.replaced.compareAndSet(false, true)) {
                start();
            }
        }
    }

    /** Ends idle threads; those in a listener end with it. */
    @Override
    public void close() {
        closed = true;
        deliveries.clear();
        workers.forEach(worker -> deliveries.put(ObserverThreads::end));
        LockSupport.unpark(watch);
    }

    /** Wakes an idle thread, which sees then that it is over. */
    private static void end() {}

    private final class Worker implements Runnable {
        private final AtomicBoolean replaced = new AtomicBoolean();
        private volatile boolean busy;
        private volatile long sinceNs;

        boolean isStuck(long now) {
            return busy && SLOW_LISTENER_NS.isExceededBy(now - sinceNs);
        }

        @Override
        public void run() {
            try {
                Runnable delivery = next();
                while (delivery != null) {
                    sinceNs = System.nanoTime();
                    busy = true;
                    delivery.run();
                    busy = false;
                    Thread.interrupted(); // a listener's business, which is over
                    delivery = replaced.get() || closed ? null : next();
                }
            } finally {
                workers.remove(this);
                if (!replaced.get()) {
                    sharing.decrementAndGet();
                    // Whoever came before that has counted on this thread.
                    if (!deliveries.isEmpty() && !closed) {
                        share();
                    }
                }
            }
        }

        /**
         * Looks for a while before it sleeps, so that a writer who writes again at once need not wake it, which takes
         * as long as a commit in memory.
         */
        private @Nullable Runnable linger() {
            long until = System.nanoTime() + LINGER_NS;
            Runnable delivery = deliveries.poll();
            while (delivery == null && System.nanoTime() < until) {
                Thread.onSpinWait();
                delivery = deliveries.poll();
            }
            return delivery;
        }

        /** Waits for the next delivery; null when there is none for long. */
        private @Nullable Runnable next() {
            Runnable soon = linger();
            if (soon != null) {
                return soon;
            }
            try {
                Runnable delivery = deliveries.poll(IDLE_THREAD_MS.startTimer(), TimeUnit.MILLISECONDS);
                IDLE_THREAD_MS.observe(delivery == null);
                return delivery;
            } catch (InterruptedException e) { // then another thread takes over
                Thread.currentThread().interrupt();
                return null;
            }
        }
    }
}
