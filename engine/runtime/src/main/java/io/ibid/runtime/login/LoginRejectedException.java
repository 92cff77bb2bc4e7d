package io.ibid.runtime.login;

import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.CredentialRejectedException;
import org.jspecify.annotations.Nullable;

/** The server or its provider has rejected the token of a login. */
public final class LoginRejectedException extends CredentialRejectedException {
    private static final long serialVersionUID = 1L;

    private final @Nullable String clientInfo;

    LoginRejectedException(Kind kind, String reason, @Nullable String clientInfo) {
        super(kind, "the server rejected the login: " + reason);
        this.clientInfo = clientInfo;
    }

    /** Returns the provider's JSON for the application; null if there is none. */
    public @Nullable String clientInfo() {
        return clientInfo;
    }
}
