package io.ibid.peer.transport;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import org.jspecify.annotations.Nullable;

/** The server or its provider has rejected the token of a login. */
public final class LoginRejectedException extends IbidException {
    private static final long serialVersionUID = 1L;

    private final @Nullable String clientInfo;

    LoginRejectedException(String reason, @Nullable String clientInfo) {
        super(ErrorCode.AUTHENTICATION_FAILED, "the server rejected the login: " + reason);
        this.clientInfo = clientInfo;
    }

    /** The provider's JSON for the application; null if there is none. */
    public @Nullable String clientInfo() {
        return clientInfo;
    }
}
