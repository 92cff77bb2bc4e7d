package io.ibid.server.tls;

import static io.ibid.server.threshold.ListenerThreshold.HTTPS_BACKLOG_TASKS;
import static io.ibid.server.threshold.ListenerThreshold.HTTPS_HANDSHAKE_QUEUE_MS;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts handshakes no faster than the processors finish them. It applies to TLS handshakes, or on a plain port to
 * WebSocket upgrades.
 *
 * <p>Virtual threads are not preempted. If thousands of devices connect at once, their public-key operations fill the
 * scheduler's queue ahead of every open connection, until keepalives and the handshakes themselves time out. So new
 * connections wait here, and only one at a time passes through the scheduler's queue. That connection also waits while
 * the databases have a backlog from the sessions that have started. A connection holds nothing during its handshake, so
 * a slow client delays no other.
 *
 * <p>The newest connection goes first, because under overload the oldest client is about to give up, and its handshake
 * would be wasted. Thread-safe.
 */
public final class HandshakeQueue {
    /** The reason to report when {@link #awaitAdmission} returns false. */
    public static final String OVERLOADED = "more connections arrive than the processors can serve";

    private static final Logger LOG = LoggerFactory.getLogger(HandshakeQueue.class);

    /**
     * Any sleep is long enough, because it moves the thread to the end of the scheduler's queue, which a yield does not
     * guarantee.
     */
    private static final Duration PAUSE = Duration.ofNanos(50_000);

    /** A database that is always busy still lets about fifty handshakes a second begin. */
    private static final int BACKLOG_PAUSES_MAX = 10;

    private static final Duration BACKLOG_PAUSE = Duration.ofMillis(2);

    /** The waiting connections, oldest first. Guarded by this, like {@link #isOccupied}. */
    private final SequencedSet<CountDownLatch> waiting = new LinkedHashSet<>();

    private final IntSupplier backlog;
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private boolean isOccupied;

    /**
     * Creates the queue of one port.
     *
     * @param backlog supplies the longest queue of tasks in any database's loop
     */
    public HandshakeQueue(IntSupplier backlog) {
        this.backlog = backlog;
    }

    /** Blocks until the caller may start its handshake. Returns false after a timeout. */
    public boolean awaitAdmission() throws InterruptedException {
        CountDownLatch admission = enter();
        try {
            if (HTTPS_HANDSHAKE_QUEUE_MS.observe(
                    !admission.await(HTTPS_HANDSHAKE_QUEUE_MS.value(), TimeUnit.MILLISECONDS))) {
                if (!hasWarned.getAndSet(true)) {
                    LOG.warn(
                            "Refusing connections that have waited too long: {}. Devices retry by themselves",
                            OVERLOADED);
                }
                return false;
            }
            Thread.sleep(PAUSE);
            for (int i = 0; i < BACKLOG_PAUSES_MAX && HTTPS_BACKLOG_TASKS.isExceededBy(backlog.getAsInt()); i++) {
                Thread.sleep(BACKLOG_PAUSE);
            }
            return true;
        } finally {
            leave(admission);
        }
    }

    private synchronized CountDownLatch enter() {
        CountDownLatch admission = new CountDownLatch(isOccupied ? 1 : 0);
        if (isOccupied) {
            waiting.add(admission);
        }
        isOccupied = true;
        return admission;
    }

    /**
     * Leaves the queue, and admits the next connection if this one was admitted. A connection that is no longer in the
     * queue was admitted, even if it has just timed out.
     */
    private synchronized void leave(CountDownLatch admission) {
        if (!waiting.remove(admission)) {
            isOccupied = !waiting.isEmpty();
            if (isOccupied) {
                waiting.removeLast().countDown();
            }
        }
    }
}
