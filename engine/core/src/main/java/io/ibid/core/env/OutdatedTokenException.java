package io.ibid.core.env;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** A token is genuine, but its sets have changed since it was issued. */
public final class OutdatedTokenException extends IbidException {
    private static final long serialVersionUID = 1L;

    public OutdatedTokenException(String reason) {
        super(ErrorCode.AUTHENTICATION_FAILED, reason);
    }
}
