package io.ibid.server.auth;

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

    /**
     * Verifies a token, and returns its user.
     *
     * @throws LoginException if the token is rejected, or if the provider cannot decide now
     */
    Identity authenticate(String databaseId, String token) throws LoginException;
}
