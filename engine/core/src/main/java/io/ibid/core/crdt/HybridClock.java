package io.ibid.core.crdt;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.StoreThreshold;

/**
 * A hybrid logical clock (Kulkarni et al. 2014). It stays close to the wall clock, but is never behind a time that it
 * has seen, so an event that follows another has the greater time. A time has 48 bits of milliseconds since 1970 and 16
 * bits of counter, and is compared as an unsigned number. The counter overflows into the milliseconds.
 *
 * <p><b>Lease.</b> After a restart the clock begins at the stored {@link #ceiling()}, above every time that it has
 * issued, even if the wall clock went back or the last commits were lost. So a commit whose time has reached the
 * ceiling must store the new ceiling in the same batch: after {@link #tick}, the caller compares {@link #ceiling()}
 * with the stored value.
 *
 * <p><b>Future times.</b> Times up to {@link StoreThreshold#CLOCK_ADOPTED_AHEAD_MS} ahead of the wall clock, the
 * <i>soft bound</i>, are adopted. Later times are accepted with their document but not adopted, and only writes to such
 * a document exceed them ({@link #timeFor}). So one wrong clock affects the documents that it has written, and not the
 * whole mesh. Times beyond the <i>hard bound</i> are rejected, or a field could be frozen for ever.
 *
 * <p><b>Correction.</b> When the wall clock is set back by more than {@link StoreThreshold#CLOCK_MISDATED_AHEAD_MS},
 * this clock and its lease follow it, or one wrong date would misdate all later writes. Even then no dot is issued
 * twice: an event is later than everything in its document's vector, and {@link Author} covers discarded documents.
 *
 * <p>The caller passes the wall clock in, as milliseconds since 1970; it may stand still or run backwards. Confined to
 * the holder of the write lock.
 */
public final class HybridClock {

    /** The default for how far a remote time may be ahead of the wall clock and still be accepted: 366 days. */
    public static final long HARD_BOUND_MS = 366L * 24 * 3_600_000;

    /** 2020-01-01. A wall clock before it has lost its time, and corrects nothing. */
    private static final long PLAUSIBLE_FROM_MS = 1_577_836_800_000L;

    private static final int COUNTER_BITS = 16;
    private static final long MILLISECONDS_MAX = -1L >>> COUNTER_BITS;

    private final long hardBoundMs;
    private long last;
    private long ceiling;

    /**
     * Starts the clock.
     *
     * @param ceiling the stored lease, 0 for a new store
     * @param hardBoundMs see {@link #HARD_BOUND_MS}
     */
    public HybridClock(long wallMs, long ceiling, long hardBoundMs) {
        this.hardBoundMs = hardBoundMs;
        this.ceiling = ceiling;
        this.last = max(at(wallMs), ceiling);
    }

    /** Returns the millisecond part of a time. */
    public static long milliseconds(long hlc) {
        return hlc >>> COUNTER_BITS;
    }

    /** Returns the first time of a millisecond. */
    public static long at(long milliseconds) {
        return Math.clamp(milliseconds, 0, MILLISECONDS_MAX) << COUNTER_BITS;
    }

    /**
     * Returns the time for a local transaction. It is greater than all times that were issued or adopted since the wall
     * clock was last corrected.
     */
    public long tick(long wallMs) {
        return tick(wallMs, UserMark.NONE);
    }

    /** As {@link #tick(long)}, but returns a time with the mark. */
    public long tick(long wallMs, UserMark mark) {
        if (isFarAhead(last, wallMs)) {
            // If the wrong date has issued no time, the lease is still right.
            ceiling = isFarAhead(ceiling, wallMs) ? at(wallMs) : ceiling;
            last = ceiling;
        }
        last = mark.roundUp(max(successor(last), at(wallMs)));
        if (StoreThreshold.CLOCK_LEASE_MS.observe(Long.compareUnsigned(last, ceiling) >= 0)) {
            ceiling = leaseAfter(last);
        }
        return last;
    }

    /** Returns the ceiling of a lease that is taken at this time. */
    public static long leaseAfter(long hlc) {
        return max(at(milliseconds(hlc) + StoreThreshold.CLOCK_LEASE_MS.value()), hlc);
    }

    /** Whether a time lies so far beyond a plausible wall time that only a wrong clock explains it. */
    public static boolean isFarAhead(long hlc, long wallMs) {
        return wallMs >= PLAUSIBLE_FROM_MS
                && StoreThreshold.CLOCK_MISDATED_AHEAD_MS.isExceededBy(milliseconds(hlc) - wallMs);
    }

    /** Returns the lease, which must be stored before or together with any issued time. */
    public long ceiling() {
        return ceiling;
    }

    /** Returns the greatest time that was issued or adopted. */
    public long last() {
        return last;
    }

    /**
     * Returns the time at which a transaction writes a document: its tick, or else the time just after the document's
     * latest. The latter is needed only if the document's times were too far ahead to be adopted, or were adopted
     * shortly before a crash.
     */
    public static long timeFor(VersionVector vv, long tick) {
        long seen = vv.maxHlc();
        return Long.compareUnsigned(tick, seen) > 0 ? tick : successor(seen);
    }

    /** Whether a remote document's times are acceptable. If not, the caller must reject and count it. */
    public boolean isAcceptable(VersionVector vv, long wallMs) {
        return milliseconds(vv.maxHlc()) <= saturatedSum(wallMs, hardBoundMs);
    }

    /** Returns the wall time from which a remote document's times are acceptable. */
    public long acceptableFromMs(VersionVector vv) {
        return milliseconds(vv.maxHlc()) - hardBoundMs;
    }

    /** Adopts the times of a remote document, or of a HELLO, that are within the soft bound. */
    public void observe(VersionVector vv, long wallMs) {
        for (int i = 0; i < vv.size(); i++) {
            observe(vv.hlc(i), wallMs);
        }
    }

    /** Adopts one remote time if it is within the soft bound, and returns whether it was. */
    public boolean observe(long hlc, long wallMs) {
        boolean within = !StoreThreshold.CLOCK_ADOPTED_AHEAD_MS.isExceededBy(milliseconds(hlc) - Math.max(0, wallMs));
        if (within) {
            last = max(last, hlc);
        }
        return within;
    }

    private static long successor(long hlc) {
        if (hlc == -1) {
            throw new IbidException(
                    ErrorCode.STORE_CRDT,
                    "cannot create a timestamp after the year 10889: the system clock is wrong or the document is corrupt");
        }
        return hlc + 1;
    }

    private static long saturatedSum(long wallMs, long boundMs) {
        long sum = Math.max(0, wallMs) + boundMs;
        return sum < 0 ? Long.MAX_VALUE : sum;
    }

    /** Returns the later of two times. */
    public static long max(long a, long b) {
        return Long.compareUnsigned(a, b) >= 0 ? a : b;
    }
}
