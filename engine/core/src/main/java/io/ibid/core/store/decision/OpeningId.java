package io.ibid.core.store.decision;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Randomness;
import io.ibid.core.threshold.StoreThreshold;

/**
 * The random id of one opening of a store, which is part of its actors and of its commit chain. It is not stored, so a
 * store that is rolled back or copied continues under another one.
 *
 * <p>A snapshot of a virtual machine's memory does keep the id. When such a machine resumes, its wall clock jumps ahead
 * of its monotonic clock, and the id can then be drawn again. Confined to the holder of the write lock.
 */
final class OpeningId {
    private final Clock clock;
    private final Randomness randomness;
    private int value;
    private boolean watchesForSuspension;

    /** The wall clock minus the monotonic clock, at the last check. */
    private long clockOffsetMs;

    OpeningId(Clock clock, Randomness randomness) {
        this.clock = clock;
        this.randomness = randomness;
        this.value = draw();
    }

    int value() {
        return value;
    }

    void watchForSuspension() {
        watchesForSuspension = true;
        clockOffsetMs = clock.wallMs() - clock.monotonicMs();
    }

    void renewIfSuspended() {
        if (!watchesForSuspension) {
            return;
        }
        long offsetMs = clock.wallMs() - clock.monotonicMs();
        if (StoreThreshold.SUSPENSION_MS.isExceededBy(offsetMs - clockOffsetMs)) {
            value = draw();
        }
        clockOffsetMs = offsetMs;
    }

    private int draw() {
        return (int) randomness.below(1L << Integer.SIZE);
    }
}
