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
 * Starts handshakes no faster than the processors finish them: those of TLS, or on a plain port those of WebSockets.
 *
 * <p>Virtual threads are not preempted. If thousands of devices connect at once, their public-key operations stand in
 * the scheduler's queue ahead of every open connection, until keepalives and the handshakes themselves time out. So new
 * connections wait here, and only one at a time passes through the scheduler's queue. It also waits while the databases
 * are behind with the sessions that have started. A connection holds nothing during its handshake, so a slow client
 * delays no other.
 *
 * <p>The newest connection goes first. Under overload the oldest client is about to give up, and its handshake would be
 * wasted. Thread-safe.
 */
public final class HandshakeQueue {
    /** Why {@link #awaitTurn} has returned false. */
    public static final String OVERLOADED = "more connections arrive than the processors can serve";

    private static final Logger LOG = LoggerFactory.getLogger(HandshakeQueue.class);

    /** Any sleep will do: it sends the thread to the end of the scheduler's queue, which a yield does not guarantee. */
    private static final Duration PAUSE = Duration.ofNanos(50_000);

    /** A database that is always busy still lets about fifty handshakes a second begin. */
    private static final int BACKLOG_PAUSES_MAX = 10;

    private static final Duration BACKLOG_PAUSE = Duration.ofMillis(2);

    /** Oldest first. Guarded by this, like {@link #isOccupied}. */
    private final SequencedSet<CountDownLatch> waiting = new LinkedHashSet<>();

    private final IntSupplier backlog;
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private boolean isOccupied;

    /** @param backlog the most tasks that wait for the loop of any database */
    public HandshakeQueue(IntSupplier backlog) {
        this.backlog = backlog;
    }

    /** Blocks until the caller may start its handshake. Returns false if that has taken too long. */
    public boolean awaitTurn() throws InterruptedException {
        CountDownLatch turn = enter();
        try {
            if (HTTPS_HANDSHAKE_QUEUE_MS.observe(
                    !turn.await(HTTPS_HANDSHAKE_QUEUE_MS.value(), TimeUnit.MILLISECONDS))) {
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
            leave(turn);
        }
    }

    private synchronized CountDownLatch enter() {
        CountDownLatch turn = new CountDownLatch(isOccupied ? 1 : 0);
        if (isOccupied) {
            waiting.add(turn);
        }
        isOccupied = true;
        return turn;
    }

    /** A connection that is no longer among the waiting ones has the turn, even if it has just timed out. */
    private synchronized void leave(CountDownLatch turn) {
        if (!waiting.remove(turn)) {
            isOccupied = !waiting.isEmpty();
            if (isOccupied) {
                waiting.removeLast().countDown();
            }
        }
    }
}
