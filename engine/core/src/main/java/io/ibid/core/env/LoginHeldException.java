package io.ibid.core.env;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** A token is valid, but the server does not serve it yet. The device keeps its login, and tries again. */
public final class LoginHeldException extends IbidException {
    private static final long serialVersionUID = 1L;

    public LoginHeldException(String reason) {
        super(ErrorCode.AUTHENTICATION_FAILED, reason);
    }
}
