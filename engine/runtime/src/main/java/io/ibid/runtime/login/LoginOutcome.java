package io.ibid.runtime.login;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.runtime.link.ServerAddress;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** How an attempt to log in has ended. */
public sealed interface LoginOutcome {
    record Accepted(ServerLogin login) implements LoginOutcome {}

    /**
     * @param cause the failure as a dialer reports it
     * @param error the failure as the application gets it. It is a {@link LoginRejectedException} if the server has
     *     rejected the token, and has an {@link IOException} as its cause if no valid response has arrived
     */
    record Failed(ConnectionFailure cause, IbidException error) implements LoginOutcome {
        /** Returns the provider's JSON for the application, which a rejection may carry; null if there is none. */
        public @Nullable String clientInfo() {
            return error instanceof LoginRejectedException rejected ? rejected.clientInfo() : null;
        }

        static Failed of(IbidException error) {
            return new Failed(
                    error instanceof LoginRejectedException rejected
                            ? rejected.failure()
                            : new ConnectionFailure(ConnectionFailure.Kind.OTHER, String.valueOf(error.getMessage())),
                    error);
        }

        /** The server may have responded, as it does when its login provider fails. */
        static Failed ofConnection(ServerAddress server, ConnectionFailure cause, IOException failure) {
            String summary = cause.isUnreachable()
                    ? "Cannot reach the server " + server + " to log in"
                    : "Cannot log in at the server " + server;
            return new Failed(
                    cause, new IbidException(ErrorCode.AUTHENTICATION_FAILED, summary + ": " + cause.text(), failure));
        }

        /** Returns the outcome of a login that a logout or the closing of the database has overtaken. */
        public static Failed discarded() {
            return of(new IbidException(
                    ErrorCode.AUTHENTICATION_FAILED,
                    "the login was discarded, because the application logged out or closed the database meanwhile"));
        }
    }
}
