package io.ibid.peer.transport;

/** The kinds of login whose credentials a server accepts. */
public enum AcceptedLogins {
    /** No provider is configured. Peers on loopback need no credential. */
    DEVELOPMENT,
    /** Every peer needs a credential, and one from an earlier development login does not count. */
    PROVIDERS,
    /** Every peer needs a credential, from a provider or from a login with the development token. */
    BOTH;

    public boolean includesDevelopment() {
        return this != PROVIDERS;
    }

    /** Whether the server and its devices reject peers without a credential. */
    public boolean requiresCredentials() {
        return this != DEVELOPMENT;
    }
}
