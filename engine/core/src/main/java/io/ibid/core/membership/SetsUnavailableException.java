package io.ibid.core.membership;

import io.ibid.core.error.IbidException;

/** A set cannot be evaluated, so the login's rights are unknown. The code is that of the cause. */
public final class SetsUnavailableException extends IbidException {
    private static final long serialVersionUID = 1;

    public SetsUnavailableException(String what, IbidException cause) {
        super(cause.code(), "cannot evaluate " + what + " of the permissions: " + cause.getMessage(), cause);
    }
}
