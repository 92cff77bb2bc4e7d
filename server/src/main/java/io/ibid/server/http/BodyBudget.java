package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.HTTP_BODY_BUDGET_BYTES;
import static io.ibid.server.threshold.ServerThreshold.HTTP_BODY_BUDGET_WAIT_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_UNBUDGETED_BODY_BYTES;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The memory that the bodies of all requests may take together: a sixteenth of the heap, as parsing makes a multiple of them. Small
 * bodies count for nothing. Who finds no capacity waits for a moment and is told to come back then.
 */
public final class BodyBudget {

    private static final int UNIT_BYTES = 1024;

    private final Semaphore units;
    private final long waitMs;

    /** @param bytesMax at least as much as one body may have */
    public BodyBudget(long bytesMax, long waitMs) {
        this.units = new Semaphore((int) Math.min(Integer.MAX_VALUE, bytesMax / UNIT_BYTES), true);
        this.waitMs = waitMs;
    }

    public static BodyBudget ofHeap(Limits limits) {
        long share =
                Math.min(HTTP_BODY_BUDGET_BYTES.value(), Runtime.getRuntime().maxMemory() / 16);
        return new BodyBudget(
                Math.max(limits.bodyBytes().value() + UNIT_BYTES, share), HTTP_BODY_BUDGET_WAIT_MS.value());
    }

    /** The share of one request; confined to its thread. */
    public Share share() {
        return new Share();
    }

    public final class Share implements AutoCloseable {
        private int taken;

        private Share() {}

        /**
         * Makes sure that a buffer of this size is paid for.
         *
         * @throws Refusal 503 when there is no capacity
         */
        public void cover(int bytes) throws InterruptedException {
            int wanted = HTTP_UNBUDGETED_BODY_BYTES.isExceededBy(bytes) ? bytes / UNIT_BYTES : 0;
            if (wanted > taken) {
                HTTP_BODY_BUDGET_BYTES.observe(units.availablePermits() < wanted - taken);
                if (HTTP_BODY_BUDGET_WAIT_MS.observe(
                        !units.tryAcquire(wanted - taken, waitMs, TimeUnit.MILLISECONDS))) {
                    throw new Failure(
                                    503,
                                    "http/unavailable",
                                    "too many large bodies are being read; try again in a moment")
                            .with("Retry-After", "1")
                            .refusal();
                }
                taken = wanted;
            }
        }

        @Override
        public void close() {
            units.release(taken);
            taken = 0;
        }
    }
}
