package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_SCAN_TURN_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_SHORT_SCAN_MS;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Shares the processors between long statements and everything else. A statement runs freely for some milliseconds, enough for most;
 * then it needs one of a few permits to continue, and gives it to the next one now and then. So eight scans take turns on one processor
 * of two, and the other stays free for short statements, sessions and {@code /health}.
 */
final class LongRunners {

    private final Semaphore permits;

    LongRunners(int processors) {
        permits = new Semaphore(Math.max(1, processors - 1), true);
    }

    /** The pace of one statement that begins now; confined to its thread. */
    Pace begin() {
        return new Pace();
    }

    final class Pace implements AutoCloseable {
        private boolean permitted;
        private long turnBeganNs = System.nanoTime();

        private Pace() {}

        /** Called now and then; waits when it is not this statement's turn. */
        void keep() {
            long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - turnBeganNs);
            if (!(permitted ? HTTP_SCAN_TURN_MS : HTTP_SHORT_SCAN_MS).isReachedBy(elapsedMs)) {
                return;
            }
            if (permitted) {
                permits.release();
            }
            permits.acquireUninterruptibly();
            permitted = true;
            turnBeganNs = System.nanoTime();
        }

        @Override
        public void close() {
            if (permitted) {
                permits.release();
                permitted = false;
            }
        }
    }
}
