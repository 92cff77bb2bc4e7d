package io.ibid.runtime.statement;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** A statement was refused memory that other work holds at the moment. It may succeed when it is run again. */
public final class MemoryContention extends IbidException {
    private static final long serialVersionUID = 1L;

    MemoryContention(String message) {
        super(ErrorCode.QUERY_EVALUATION, message);
    }

    /** Returns whether a statement failed for this reason. */
    public static boolean caused(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof MemoryContention || (cause != null && caused(cause));
    }
}
