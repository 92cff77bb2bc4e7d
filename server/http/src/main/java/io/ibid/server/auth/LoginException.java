package io.ibid.server.auth;

import io.helidon.http.Status;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.value.Value;

/** A failed login. The message goes to the device, so it never contains a secret or a provider's address. */
final class LoginException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Status status;
    private final String logMessage;
    private final transient Value clientInfo;
    private final Kind kind;

    LoginException(Status status, String message, Value clientInfo) {
        this(
                status,
                message,
                message,
                clientInfo,
                status.equals(Status.UNAUTHORIZED_401) ? Kind.LOGIN_REJECTED : Kind.OTHER);
    }

    private LoginException(Status status, String message, String logMessage, Value clientInfo, Kind kind) {
        super(message, null, false, false);
        this.logMessage = logMessage;
        this.status = status;
        this.clientInfo = clientInfo;
        this.kind = kind;
    }

    /** Returns a permanent failure: the same token would be rejected again. */
    static LoginException rejected(String reason) {
        return new LoginException(Status.UNAUTHORIZED_401, reason, Value.NULL);
    }

    /**
     * Returns the failure for an unknown provider. The log omits the name, because an application that swaps its
     * arguments sends its token there.
     */
    static LoginException unknownProvider(String name, String known) {
        String start = "unknown authentication provider";
        String end = "; this server has " + known;
        return new LoginException(
                Status.UNAUTHORIZED_401,
                start + " \"" + name + "\"" + end,
                start + end,
                Value.NULL,
                Kind.LOGIN_REJECTED);
    }

    static LoginException unknownDatabase(Status status, String reason) {
        return new LoginException(status, reason, reason, Value.NULL, Kind.OTHER_DATABASE);
    }

    /** Returns a temporary failure: nothing was decided about the token, so the device should retry. */
    static LoginException unavailable(String cause) {
        return new LoginException(
                Status.SERVICE_UNAVAILABLE_503, cause + "; try again later", cause, Value.NULL, Kind.OTHER);
    }

    /** Returns this rejection for a device that a revocation has barred, or whose last login it has ended. */
    LoginException asRevoked() {
        return new LoginException(status, String.valueOf(getMessage()), logMessage, clientInfo, Kind.LOGIN_REVOKED);
    }

    boolean isTemporary() {
        return status.equals(Status.SERVICE_UNAVAILABLE_503);
    }

    String logMessage() {
        return logMessage;
    }

    /** Returns the failure for the server's diagnosis, which must reveal no more than the log. */
    ConnectionFailure failure() {
        return new ConnectionFailure(kind, logMessage);
    }

    Status status() {
        return status;
    }

    /** Returns the provider's data for the application on the device. */
    Value clientInfo() {
        return clientInfo;
    }
}
