package io.ibid.core.env;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** A token is valid, but the server does not serve it yet. The device keeps its login, and tries again. */
public final class LoginHeldException extends IbidException {
    /** A device recognizes the hold by this text, since it arrives as an ordinary 503 or ERROR busy. */
    public static final String REASON =
            "the server was restored, and holds logins with sets until its operator has checked the memberships";

    private static final long serialVersionUID = 1L;

    private LoginHeldException(String message) {
        super(ErrorCode.AUTHENTICATION_FAILED, message);
    }

    public static LoginHeldException ofLoginsWithSets() {
        return new LoginHeldException(REASON);
    }

    public static LoginHeldException ofAllLogins() {
        return new LoginHeldException(REASON + ", and all other logins until the operator has checked the revocations");
    }
}
