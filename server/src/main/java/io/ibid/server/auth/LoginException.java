package io.ibid.server.auth;

import io.helidon.http.Status;
import io.ibid.core.value.Value;

/** A failed login. The message goes to the device and to the log, so it never contains a token, a secret or a provider's address. */
final class LoginException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Status status;
    private final transient Value clientInfo;

    LoginException(Status status, String message, Value clientInfo) {
        super(message, null, false, false);
        this.status = status;
        this.clientInfo = clientInfo;
    }

    /** The same token would be rejected again. */
    static LoginException rejected(String reason) {
        return new LoginException(Status.UNAUTHORIZED_401, reason, Value.NULL);
    }

    /** Nothing was decided about the token, so the device should retry. */
    static LoginException unavailable(String cause) {
        return new LoginException(Status.SERVICE_UNAVAILABLE_503, cause + "; try again later", Value.NULL);
    }

    Status status() {
        return status;
    }

    /** What the provider has for the application on the device. */
    Value clientInfo() {
        return clientInfo;
    }
}
