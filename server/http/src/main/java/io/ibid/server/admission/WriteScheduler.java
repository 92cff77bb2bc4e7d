package io.ibid.server.admission;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.statement.WriteLockTimeout;
import io.ibid.runtime.statement.ResourceShare;
import io.ibid.server.http.Limit;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Keeps restricted credentials from monopolizing one database's write lock, which is granted first come, first served.
 * Thread-safe.
 *
 * <ul>
 * <li>A credential has one write at a time in the lock's queue, so another writer waits for at most one of its writes.
 * <li>A write is cancelled if it has held the lock beyond a limit while another write is waiting.
 * <li>After a long write that others have waited for, the credential pauses for three times as long.
 * </ul>
 */
final class WriteScheduler {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SHORT_WRITE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int PAUSE_FACTOR = 3;

    final LongAdder timeouts = new LongAdder();

    private final BooleanSupplier isContended;

    /** The gates of the credentials that are writing or pausing. Guarded by this. */
    private final Map<String, Gate> gates = new HashMap<>();

    private static final class Gate {
        final Semaphore entry = new Semaphore(1, true);
        volatile long pausedUntilNs = System.nanoTime();
        int writes;

        long pauseNs() {
            return pausedUntilNs - System.nanoTime();
        }

        boolean isUnused() {
            return writes == 0 && pauseNs() <= 0;
        }
    }

    /**
     * Creates the gates of one database.
     *
     * @param isContended whether a write is waiting for the lock
     */
    WriteScheduler(BooleanSupplier isContended) {
        this.isContended = isContended;
    }

    synchronized ResourceShare.Permit begin(String credential, Limit limitMs) {
        Gate gate = gates.computeIfAbsent(credential, name -> new Gate());
        gate.writes++;
        return new Write(credential, gate, limitMs);
    }

    private synchronized void end(String credential, Gate gate) {
        gate.writes--;
        if (gate.isUnused()) {
            gates.remove(credential);
        } else if (gate.writes == 0) {
            gates.values().removeIf(Gate::isUnused); // removes the gates whose pause has ended
        }
    }

    private enum Phase {
        AT_GATE,
        PAUSING,
        QUEUED,
        HOLDING,
        ENDED
    }

    private final class Write implements ResourceShare.Permit {
        private final String credential;
        private final Gate gate;
        private final Limit limitMs;
        private Phase phase = Phase.AT_GATE;
        private long acquiredNs;

        Write(String credential, Gate gate, Limit limitMs) {
            this.credential = credential;
            this.gate = gate;
            this.limitMs = limitMs;
        }

        @Override
        public boolean tryProceed() {
            if (phase == Phase.HOLDING
                    && limitMs.isExceededBy(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - acquiredNs))
                    && isContended.getAsBoolean()) {
                timeouts.increment();
                throw new WriteLockTimeout(limitMs.value());
            }
            try {
                return tryEnter();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IbidException(ErrorCode.QUERY_EXECUTION, "Interrupted while waiting for the write lock", e);
            }
        }

        private boolean tryEnter() throws InterruptedException {
            if (phase == Phase.AT_GATE && gate.entry.tryAcquire(POLL_NS, TimeUnit.NANOSECONDS)) {
                phase = Phase.PAUSING;
            }
            if (phase == Phase.PAUSING) {
                TimeUnit.NANOSECONDS.sleep(Math.min(POLL_NS, gate.pauseNs()));
                phase = gate.pauseNs() > 0 ? Phase.PAUSING : Phase.QUEUED;
            }
            return phase != Phase.AT_GATE && phase != Phase.PAUSING;
        }

        @Override
        public void onWriteLockAcquired() {
            if (phase != Phase.QUEUED) {
                throw new AssertionError("a write of " + credential + " has the lock in the phase " + phase);
            }
            phase = Phase.HOLDING;
            acquiredNs = System.nanoTime();
        }

        @Override
        public void close() {
            if (phase == Phase.ENDED) {
                return;
            }
            long now = System.nanoTime();
            if (phase == Phase.HOLDING && now - acquiredNs > SHORT_WRITE_NS && isContended.getAsBoolean()) {
                gate.pausedUntilNs = now + PAUSE_FACTOR * (now - acquiredNs);
            }
            if (phase != Phase.AT_GATE) {
                gate.entry.release();
            }
            phase = Phase.ENDED;
            end(credential, gate);
        }
    }
}
