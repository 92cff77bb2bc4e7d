package io.ibid.core.threshold;

/** Thresholds of the server's side of a login, and of what it issues. */
public enum LoginThreshold implements Threshold {
    /** Size of the JSON text of permissions. */
    PERMISSIONS_BYTES(Range.limit(64 << 10)),
    /** Size of one encoded revocation. */
    REVOCATION_BYTES(Range.limit(8 << 10)),
    /** Size of the encoded revocations in the response to one login. Older ones follow in the session. */
    LOGIN_REVOCATIONS_BYTES(Range.limit(256 << 10)),
    /** Used challenges that are remembered until they expire; beyond it the oldest is dropped. */
    LOGIN_USED_CHALLENGES(Range.limit(100_000)),
    /**
     * Devices whose latest login a server remembers, to count those that a revocation matches although they have never
     * synced.
     */
    RECENT_LOGINS(Range.limit(10_000)),
    /** Time from the use of an API key until it is stored, together with all other uses. */
    KEY_USE_SAVE_MS(Range.limit(60_000)),
    /** Time for which a stopping server waits until the last uses of keys are stored. */
    KEY_USE_CLOSE_MS(Range.limit(5_000)),
    /**
     * Size of a database's device tokens that are kept after an HTTP request, so that the next one need not verify them
     * again.
     */
    VERIFIED_TOKENS_BYTES(Range.tunable(1 << 20, 0, 2_048)),

    /** Providers that one database has of its own. */
    DATABASE_PROVIDERS(Range.limit(16)),
    /** Default time for one request to a webhook or an OpenID Connect issuer, including the wait for a free slot. */
    PROVIDER_TIMEOUT_MS(Range.limit(10_000)),
    /** Requests that are in flight to one provider; further ones wait. */
    PROVIDER_REQUESTS(Range.limit(64)),
    /** Size of a provider's response. */
    PROVIDER_RESPONSE_BYTES(Range.limit(256 << 10)),

    /** Time after which an issuer's keys are fetched again. */
    OIDC_KEYS_CACHE_MS(Range.limit(5 * 60_000)),
    /** Time for which an issuer's keys stay in use while they cannot be fetched again. */
    OIDC_KEYS_MAX_AGE_MS(Range.limit(24 * 3_600_000)),
    /** Minimum time between two fetches of an issuer's keys, which any token with an unknown key id can cause. */
    OIDC_KEYS_FETCH_INTERVAL_MS(Range.tunable(1_000, 0, 10));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    LoginThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
