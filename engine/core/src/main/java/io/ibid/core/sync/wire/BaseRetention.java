package io.ibid.core.sync.wire;

import io.ibid.core.threshold.SyncThreshold;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the bases of one session within the memory of both peers. Only a writer can drop a base, since entries against
 * it may be in flight. So a reader that is short of memory gives the writer a limit. Loop only.
 */
public final class BaseRetention {
    static final long UNLIMITED = Long.MAX_VALUE;

    /** While memory is short, unused bases expire this many times sooner. */
    private static final int SCARCITY_DIVISOR = 36;

    private final BasePool pool;
    private final FrameWriter out;
    private final FrameReader in;
    /** Null unless the remote peer reads differences. */
    private @Nullable SentBases sent;
    /** The size of the received bases, as the pool has counted it. */
    private long receivedBytes;

    private long announcedLimit = UNLIMITED;
    private long periodStartMs;

    public BaseRetention(BasePool pool, FrameWriter out, FrameReader in) {
        this.pool = pool;
        this.out = out;
        this.in = in;
    }

    /** Called before the first entry. */
    public void enable(long nowMs) {
        sent = out.enableDifferences(pool);
        periodStartMs = nowMs;
        announce(limitAfterGrowth(pool.pressure(), 0, announcedLimit));
    }

    /**
     * Called after each event of the open session.
     *
     * @throws ProtocolException {@link FaultCode#BUSY} if the received bases grow although the memory is exhausted
     */
    public void enforceLimits() {
        long grownBytes = in.basesBytes() - receivedBytes;
        if (grownBytes != 0) {
            receivedBytes += grownBytes;
            pool.countReceived(grownBytes);
        }
        if (grownBytes > 0) {
            if (pool.pressure() == BasePool.Pressure.EXHAUSTED) {
                throw new ProtocolException(
                        FaultCode.BUSY,
                        "the bases of received entries need more memory than is free; the next session starts without them");
            }
            announce(limitAfterGrowth(pool.pressure(), receivedBytes, announcedLimit));
        }
        if (sent != null) {
            sent.setLimit(in.basesLimit());
            if (in.basesLimit() != UNLIMITED && out.pending(0) == 0) {
                out.keepNewestBases(sent.lane(0).countWithin(in.basesLimit()));
            }
        }
    }

    /** Returns the limit for a remote peer whose bases have grown to so many bytes. */
    static long limitAfterGrowth(BasePool.Pressure pressure, long bytes, long limit) {
        return pressure.isAtLeast(BasePool.Pressure.FULL) ? Math.min(limit, bytes / 2) : limit;
    }

    /** Drops the sent bases that were not used for a whole period, and lifts a limit that is no longer needed. */
    public void tick(long nowMs) {
        boolean isScarce = pool.pressure() != BasePool.Pressure.LOW;
        if (!isScarce) {
            announce(UNLIMITED);
        }
        long ageMs = (nowMs - periodStartMs) * (isScarce ? SCARCITY_DIVISOR : 1);
        if (sent != null && SyncThreshold.UNUSED_BASE_MS.isExceededBy(ageMs) && out.pending(0) == 0) {
            periodStartMs = nowMs;
            out.keepNewestBases(sent.lane(0).startPeriod());
        }
    }

    private void announce(long limit) {
        if (limit != announcedLimit) {
            announcedLimit = limit;
            out.addBasesLimit(limit);
        }
    }

    /** Returns the memory of an ended session to the pool. Idempotent. */
    public void close() {
        pool.countReceived(-receivedBytes);
        receivedBytes = 0;
        if (sent != null) {
            sent.close();
        }
    }
}
