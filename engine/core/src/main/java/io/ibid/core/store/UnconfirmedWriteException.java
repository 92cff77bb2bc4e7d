package io.ibid.core.store;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** The failure of a write that the store has accepted, but could not make durable. */
public final class UnconfirmedWriteException extends IbidException {
    private static final long serialVersionUID = 1L;

    public UnconfirmedWriteException(Throwable failure) {
        super(
                ErrorCode.STORE_BACKEND,
                (failure.getMessage() == null ? failure : failure.getMessage())
                        + "; the write is unconfirmed, and may take effect when the storage recovers",
                failure);
    }
}
