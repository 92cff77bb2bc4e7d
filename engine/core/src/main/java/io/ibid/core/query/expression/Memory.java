package io.ibid.core.query.expression;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.StatementTooLarge;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.ParseBudget;

/**
 * Accounts for the memory that the operators of one execution hold: sorts, groups and DISTINCT share one budget. The
 * figures are estimates of heap bytes. They need not be exact, only good enough to stop a statement before it exhausts
 * the heap.
 */
public final class Memory {
    /**
     * Memory is reserved from the limits in steps, because they may be shared and so cost more than a local counter.
     */
    private static final long STEP_BYTES = 64 * 1024;

    private static final int UNCOUNTED_PARSED_BYTES = 1024;

    private final Limits limits;
    private long reservedBytes;
    private long usedBytes;

    Memory(Limits limits) {
        this.limits = limits;
    }

    /** Accounts for more bytes. The operator and the remedy are for the error message. */
    public void grow(long bytes, String operator, String remedy) {
        grow(bytes, operator, remedy, /* mayWait= */ false);
    }

    /** Accounts for a value that is about to be decoded. Other statements soon release theirs, so this may wait. */
    void growForDecoding(long bytes) {
        grow(bytes, "reading a large field", "name only the parts that are needed", /* mayWait= */ true);
    }

    private void grow(long bytes, String operator, String remedy, boolean mayWait) {
        usedBytes += bytes;
        if (usedBytes > reservedBytes) {
            long step = Math.max(STEP_BYTES, usedBytes - reservedBytes);
            if (!(mayWait ? limits.awaitReservation(step) : limits.reserve(step))) {
                String text = operator + " needs more memory than a statement may use; " + remedy
                        + ", or raise dql_statement_memory_mb";
                throw QueryException.withoutPosition(
                        ErrorCode.QUERY_EVALUATION, text, new StatementTooLarge(ErrorCode.QUERY_EVALUATION, text));
            }
            reservedBytes += step;
        }
    }

    public void shrink(long bytes) {
        usedBytes -= bytes;
        if (reservedBytes - usedBytes > 2 * STEP_BYTES) { // a sort that drains makes space for its result
            long spare = reservedBytes - usedBytes - STEP_BYTES;
            limits.release(spare);
            reservedBytes -= spare;
        }
    }

    /** Returns a budget that fails as {@link #grow} does. */
    ParseBudget newParseBudget() {
        return new ParseBudget("a string", Long.MAX_VALUE, UNCOUNTED_PARSED_BYTES, new ParseBudget.Pool() {
            @Override
            public boolean tryReserve(long bytes) {
                grow(bytes, "parsing a string", "pass a shorter one");
                return true;
            }

            @Override
            public void release(long bytes) {
                shrink(bytes);
            }
        });
    }

    void releaseAll() {
        limits.release(reservedBytes);
        reservedBytes = 0;
        usedBytes = 0;
    }
}
