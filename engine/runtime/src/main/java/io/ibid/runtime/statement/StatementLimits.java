package io.ibid.runtime.statement;

import io.ibid.core.database.requests.Request;
import io.ibid.core.env.Clock;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.PeerContext;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.value.Value;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Enforces the time limit, the memory limit and the cancellation of one statement. */
public final class StatementLimits implements Limits {
    /** Reading the clock costs more than testing most rows, so it is read once per this many checks. */
    private static final int CHECKS_PER_CLOCK = 64;

    /** Long work reads the clock once per this many steps, which take about a millisecond. */
    private static final long STEPS_PER_CLOCK = 1 << 16;

    private static final long MEMORY_WAIT_NS = 5_000_000_000L;

    private final Clock clock;
    private final long nowMs;
    private final long startedNs;
    private final long timeoutMs;
    private final long memoryBytesMax;
    private final MemoryPool pool;
    private final BooleanSupplier cancelled;
    private final Supplier<Origin> origin;
    private final @Nullable Request request;
    private final Supplier<PeerContext> peer;
    private ResourceShare.Permit permit = ResourceShare.Permit.FREE;
    private long reserved;
    private long resultBytes;
    private int checks;
    private long steps;

    /**
     * @param timeoutMs 0 for no limit
     * @param memoryBytesMax the limit of this statement
     * @param pool the memory that all statements share
     * @param origin describes the request, for the few functions that report it
     * @param request the statement's entry in {@code system:active_requests}, or null if it has none
     */
    StatementLimits(
            Clock clock,
            long timeoutMs,
            long memoryBytesMax,
            MemoryPool pool,
            BooleanSupplier cancelled,
            Supplier<Origin> origin,
            @Nullable Request request,
            Supplier<PeerContext> peer) {
        this.clock = clock;
        this.nowMs = clock.wallMs();
        this.startedNs = clock.nanoTime();
        this.timeoutMs = timeoutMs;
        this.memoryBytesMax = memoryBytesMax;
        this.pool = pool;
        this.cancelled = cancelled;
        this.origin = origin;
        this.request = request;
        this.peer = peer;
    }

    @Override
    public void check() {
        if (++checks % CHECKS_PER_CLOCK == 0) {
            awaitPermit();
        }
    }

    @Override
    public void spend(long more) {
        steps += more;
        if (steps >= STEPS_PER_CLOCK) {
            steps = 0;
            awaitPermit();
        }
    }

    /** Makes the statement run only while the permit allows it. Returns that permit, which the caller closes. */
    public ResourceShare.Permit follow(ResourceShare.Permit next) {
        permit = next;
        return next;
    }

    public void awaitPermit() {
        do {
            requireNotCancelled();
            requireInTime();
        } while (!permit.tryProceed());
    }

    public void requireNotCancelled() {
        if (cancelled.getAsBoolean()) {
            throw new IbidException(ErrorCode.QUERY_EXECUTION, "The statement was cancelled");
        }
    }

    private void requireInTime() {
        if (request != null) {
            request.check();
        }
        if (timeoutMs > 0 && clock.nanoTime() - startedNs > timeoutMs * 1_000_000) {
            throw new StatementTimeout(timeoutMs);
        }
    }

    @Override
    public boolean reserve(long bytes) {
        if (reserved + bytes > memoryBytesMax) {
            return false;
        }
        pool.reserve(bytes, reserved);
        reserved += bytes;
        return true;
    }

    @Override
    public boolean countsValues() {
        return true;
    }

    @Override
    public boolean awaitReservation(long bytes) {
        long sinceNs = clock.nanoTime();
        while (reserved + bytes <= memoryBytesMax && clock.nanoTime() - sinceNs < MEMORY_WAIT_NS) {
            if (pool.reserveOrPause(bytes, reserved)) {
                reserved += bytes;
                return true;
            }
            awaitPermit(); // lets the holder of the memory have the processor
        }
        return reserve(bytes);
    }

    @Override
    public void release(long bytes) {
        reserved -= bytes;
        pool.release(bytes);
    }

    @Override
    public long availableBytes() {
        return Math.min(memoryBytesMax - reserved, pool.availableBytes());
    }

    @Override
    public void reserveResult(long bytes) {
        pool.reserveResult(bytes, resultBytes);
        resultBytes += bytes;
    }

    @Override
    public void releaseResult() {
        if (resultBytes > 0) {
            pool.releaseResult(resultBytes);
            resultBytes = 0;
        }
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public void planned(Supplier<Value.Struct> plan, long planNs, long argumentBytes) {
        if (request != null) {
            request.planned(plan, planNs, argumentBytes);
        }
    }

    @Override
    public PeerContext peer() {
        return peer.get();
    }

    @Override
    public Origin origin() {
        return origin.get();
    }
}
