package io.ibid.peer.runtime.thread;

import static io.ibid.runtime.threshold.SdkThreshold.IDLE_THREAD_MS;
import static io.ibid.runtime.threshold.SdkThreshold.LISTENER_WATCHDOG_IDLE_CHECKS;
import static io.ibid.runtime.threshold.SdkThreshold.SLOW_LISTENER_NS;

import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.peer.platform.DaemonThread;
import io.ibid.peer.platform.Headroom;
import io.ibid.peer.platform.Threads;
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
 * The daemon threads that call the listeners of observers.
 *
 * <p>A few threads share all deliveries. Most listeners return at once, and a thread for each would cost a writer that
 * causes a thousand deliveries more than the deliveries do. But listeners are the application's code, and may block for
 * any time. So a watchdog replaces a thread that has spent {@code SLOW_LISTENER_NS} in one listener while other
 * deliveries wait. The replaced thread ends when its listener returns. A listener that blocks for ever thus keeps one
 * thread, and delays the others only for that time.
 */
public final class ObserverThreads implements Executor, AutoCloseable {

    /**
     * How long an idle thread spins before it sleeps. A machine with one processor does not spin.
     */
    private static final long LINGER_NS =
            Runtime.getRuntime().availableProcessors() > 1 ? TimeUnit.MICROSECONDS.toNanos(50) : 0;

    /**
     * A thread that has slept for longer than this does not spin after its next delivery. It would only keep a
     * processor from the thread that the listener has woken.
     */
    private static final long SPARSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final LinkedTransferQueue<Runnable> deliveries = new LinkedTransferQueue<>();
    private final Set<Worker> workers = ConcurrentHashMap.newKeySet();
    private final AtomicInteger sharing = new AtomicInteger();
    private final AtomicBoolean watching = new AtomicBoolean();
    private final ThreadFactory factory;
    private final int sharingMax;
    private final DaemonThread watch;
    private volatile boolean hasWatchStarted;
    private volatile boolean closed;
    private volatile int threadsMax = Integer.MAX_VALUE;

    public ObserverThreads(String name) {
        this(name, Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    }

    /** @param sharingMax the number of threads that share the deliveries, without those that a listener blocks */
    ObserverThreads(String name, int sharingMax) {
        this.factory = StatementThread.factory(name);
        this.watch = new DaemonThread(name + "watchdog", this::watch);
        this.sharingMax = sharingMax;
    }

    /** Makes the watchdog replace no thread while there are this many. Only for listeners that never block. */
    public void limit(int threads) {
        threadsMax = Math.max(threads, sharingMax);
    }

    /** Queues a delivery without blocking. A delivery after {@link #close} is dropped. */
    @Override
    public void execute(Runnable delivery) {
        // If an idle thread takes the delivery at once, it waits for no listener, so the watchdog need not wake.
        if (closed || deliveries.tryTransfer(delivery)) {
            return;
        }
        deliveries.put(delivery);
        // Another caller may start the last allowed thread, and its listener may block.
        boolean hasStarted = sharing.get() < sharingMax && share();
        if (!hasStarted && !deliveries.hasWaitingConsumer() && !watching.get() && watching.compareAndSet(false, true)) {
            wakeWatch();
        }
    }

    /** Starts a thread, unless the limit is reached. */
    private boolean share() {
        if (sharing.incrementAndGet() > sharingMax) {
            sharing.decrementAndGet();
            return false;
        }
        start();
        return true;
    }

    private void start() {
        start(newWorker());
    }

    @RetriedOnFullHeap
    private void start(Worker worker) {
        workers.add(worker);
        Threads.start(factory, worker);
    }

    @RetriedOnFullHeap
    private Worker newWorker() {
        return new Worker();
    }

    private void wakeWatch() {
        if (hasWatchStarted) {
            watch.unpark();
        } else {
            hasWatchStarted = true;
            startWatch();
        }
    }

    @RetriedOnFullHeap
    private void startWatch() {
        watch.start();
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

    @RetriedOnFullHeap
    private void replaceStuck() {
        long now = System.nanoTime();
        for (Worker worker : workers) {
            boolean mayStart = !deliveries.isEmpty() && workers.size() < threadsMax;
            if (mayStart && worker.isStuck(now) && worker.replaced.compareAndSet(false, true)) {
                start();
            }
        }
    }

    /** Ends the idle threads. A thread that is in a listener ends when the listener returns. */
    @Override
    public void close() {
        closed = true;
        deliveries.clear();
        workers.forEach(worker -> deliveries.put(ObserverThreads::end));
        watch.unpark();
    }

    /** Does nothing. It wakes an idle thread, which then sees that the executor is closed. */
    private static void end() {}

    private final class Worker implements Runnable {
        private final AtomicBoolean replaced = new AtomicBoolean();
        private volatile boolean busy;
        private volatile long sinceNs;
        private long sleptNs;

        boolean isStuck(long now) {
            return busy && SLOW_LISTENER_NS.isExceededBy(now - sinceNs);
        }

        @Override
        public void run() {
            try {
                Runnable delivery = next();
                while (delivery != null) {
                    Headroom.await();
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
                    // A delivery that was queued before the decrement has relied on this thread.
                    if (!deliveries.isEmpty() && !closed) {
                        share();
                    }
                }
            }
        }

        /**
         * Spins for the next delivery before the thread sleeps. A writer that writes again at once then need not wake
         * the thread, which takes as long as a commit in memory.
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

        /** Waits for the next delivery, and returns null after the idle timeout. */
        @RetriedOnFullHeap
        private @Nullable Runnable next() {
            Runnable soon = sleptNs > SPARSE_NS ? null : linger();
            if (soon != null) {
                return soon;
            }
            try {
                long startNs = System.nanoTime();
                Runnable delivery = deliveries.poll(IDLE_THREAD_MS.startTimer(), TimeUnit.MILLISECONDS);
                sleptNs = System.nanoTime() - startNs;
                IDLE_THREAD_MS.observe(delivery == null);
                return delivery;
            } catch (InterruptedException e) { // then another thread takes over
                Thread.currentThread().interrupt();
                return null;
            }
        }
    }
}
