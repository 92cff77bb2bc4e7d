package io.ibid.peer.runtime.statement;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** A statement has kept other writes waiting for longer than its client may. It has changed nothing. */
public final class WriteLockTimeout extends IbidException {
    private static final long serialVersionUID = 1L;

    public WriteLockTimeout(long limitMs) {
        super(
                ErrorCode.QUERY_EXECUTION,
                "The statement was cancelled, because a restricted credential may hold the write lock for only "
                        + limitMs + " ms while other writes wait; write fewer documents at a time, or add an index");
    }

    /** Returns whether a statement failed for this reason. */
    public static boolean caused(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof WriteLockTimeout || (cause != null && caused(cause));
    }
}
