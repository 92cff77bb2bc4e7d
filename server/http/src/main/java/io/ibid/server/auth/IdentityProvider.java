package io.ibid.server.auth;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;

/**
 * Identifies the user who presents a token at a login, and decides that user's permissions. Thread-safe; may block for
 * a bounded time.
 */
public sealed interface IdentityProvider permits WebhookProvider, OidcProvider, NamedUserProvider {
    /** Returns the name by which devices choose this provider. */
    String name();

    /** Returns whether this provider's tokens can give access to a database. */
    boolean serves(String databaseId);

    /** Describes the configuration for an administrator, without secrets. */
    Value.Struct describe();

    /** Returns whether the provider's responses are protected by TLS, or never leave this machine. */
    default boolean isConfidential() {
        return true;
    }

    /** @throws IbidException if a network between the server and this provider could forge logins */
    default void requireConfidential() {
        if (!isConfidential()) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "the provider \"" + name() + "\" is on another host and has no TLS, so that network could forge"
                            + " logins. Use https://, or start the server with --auth-plain-http if you trust that network");
        }
    }

    /**
     * Verifies a token, and returns its user.
     *
     * @throws LoginException if the token is rejected, or if the provider cannot decide now
     */
    Identity authenticate(String databaseId, String token) throws LoginException;
}
