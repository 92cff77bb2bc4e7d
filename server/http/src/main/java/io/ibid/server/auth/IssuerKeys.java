package io.ibid.server.auth;

import static io.ibid.core.threshold.TransportThreshold.OIDC_KEYS_CACHE_MS;
import static io.ibid.core.threshold.TransportThreshold.OIDC_KEYS_FETCH_INTERVAL_MS;
import static io.ibid.core.threshold.TransportThreshold.OIDC_KEYS_MAX_AGE_MS;

import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSet;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.net.URI;
import java.text.ParseException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of an OpenID Connect issuer, found by discovery and cached. Nothing is fetched before the first
 * login, so the server starts even while the issuer is down.
 *
 * <p>A key counts as unknown only if it is missing from a fetch that began after the login arrived, so no login is
 * rejected during a key rotation. Concurrent logins share that fetch. Thread-safe; blocks.
 */
final class IssuerKeys {
    private static final Logger log = LoggerFactory.getLogger(IssuerKeys.class);
    private static final int QUOTED_CHARS = 300;

    private final String issuer;
    private final URI start;
    /**
     * Whether {@link #start} is the standard discovery URL below the issuer, and not a URL that the operator has
     * chosen.
     */
    private final boolean isStandard;

    private final ProviderClient client;
    private final ReentrantLock fetching = new ReentrantLock();
    private volatile @Nullable Fetch latest;

    /**
     * The outcome of an attempt to fetch the keys. Times come from {@link System#nanoTime}.
     *
     * @param keys after a failure, the keys of the last successful fetch
     */
    private record Fetch(
            long startedAt,
            JWKSet keys,
            long keysFetchedAt,
            @Nullable LoginException failure) {
        JWKSet usable(JWKMatcher matcher) {
            return OIDC_KEYS_MAX_AGE_MS.isExceededBy(millisSince(keysFetchedAt)) ? new JWKSet() : keys.filter(matcher);
        }
    }

    /**
     * Validates the URLs, and makes no request.
     *
     * @param subject names the issuer in errors
     * @param discoveryUrl see {@link OidcProvider.Options}
     * @throws IbidException if the URL is invalid
     */
    IssuerKeys(String subject, String issuer, @Nullable String discoveryUrl, Duration timeout) {
        this.issuer = issuer;
        this.isStandard = discoveryUrl == null;
        this.start = discoveryUrl == null
                ? ProviderClient.parseUrl(subject, issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration")
                : ProviderClient.parseUrl("the keys of " + subject, discoveryUrl);
        this.client = new ProviderClient(subject, timeout);
        if (isStandard && !isConfidential()) {
            throw new IbidException(
                    ErrorCode.VALIDATION, subject + " must use https://, or the network could replace its keys");
        }
    }

    boolean isConfidential() {
        return ProviderClient.isConfidential(start);
    }

    /** Returns the origin of the URL at which discovery begins. */
    String origin() {
        return ProviderClient.origin(start);
    }

    /** Quotes a value that the issuer has published or signed, on one line. */
    static String quote(Value value) {
        String json = value instanceof Value.Missing ? "missing" : Json.write(value);
        return json.length() <= QUOTED_CHARS ? json : json.substring(0, QUOTED_CHARS) + "...";
    }

    /** Returns the matching keys. The set is empty if the issuer has none. */
    JWKSet find(JWKMatcher matcher) throws LoginException {
        long arrivedAt = System.nanoTime();
        Fetch cached = latest;
        if (cached != null && !OIDC_KEYS_CACHE_MS.isReachedBy(millisSince(cached.startedAt()))) {
            JWKSet keys = cached.usable(matcher);
            if (!keys.isEmpty()) {
                return keys;
            }
        }
        Fetch fresh = fetchedSince(arrivedAt);
        JWKSet keys = fresh.usable(matcher);
        LoginException failure = fresh.failure();
        if (keys.isEmpty() && failure != null) {
            throw failure;
        }
        return keys;
    }

    private Fetch fetchedSince(long arrivedAt) throws LoginException {
        fetching.lock();
        try {
            Fetch previous = latest;
            if (previous != null) {
                if (previous.startedAt() - arrivedAt > 0) {
                    return previous;
                }
                long elapsed = millisSince(previous.startedAt());
                if (!OIDC_KEYS_FETCH_INTERVAL_MS.isReachedBy(elapsed)) {
                    Thread.sleep(OIDC_KEYS_FETCH_INTERVAL_MS.value() - elapsed);
                }
            }
            Fetch next = fetch(previous);
            latest = next;
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw LoginException.unavailable("the server is stopping");
        } finally {
            fetching.unlock();
        }
    }

    private Fetch fetch(@Nullable Fetch previous) {
        long now = System.nanoTime();
        try {
            return new Fetch(now, download(), now, null);
        } catch (LoginException failure) {
            if (previous == null) {
                return new Fetch(now, new JWKSet(), now, failure);
            }
            if (previous.failure() == null) {
                log.warn("using the cached keys of {}: {}", issuer, failure.getMessage());
            }
            return new Fetch(now, previous.keys(), previous.keysFetchedAt(), failure);
        }
    }

    private JWKSet download() throws LoginException {
        Value.Struct document = get(start);
        try {
            boolean isKeySet = !isStandard && document.get("keys") instanceof Value.Array;
            return JWKSet.parse(Json.write(isKeySet ? document : get(keySetUrl(document))))
                    .toPublicJWKSet();
        } catch (IbidException | ParseException e) {
            throw client.failure("publishes no usable key set: " + e.getMessage());
        }
    }

    /**
     * Returns the key set's URL from a discovery document. A document at a non-standard URL may name any issuer, such
     * as its internal address. Only the {@code iss} of the tokens is checked then.
     */
    private URI keySetUrl(Value.Struct discovery) throws LoginException {
        if (isStandard && !discovery.get("issuer").equals(Value.of(issuer))) {
            throw client.failure("names another \"issuer\" in its discovery document, " + quote(discovery.get("issuer"))
                    + ", than the configured " + quote(Value.of(issuer)) + "; the two must be equal");
        }
        URI url = ProviderClient.parseUrl(
                "jwks_uri", discovery.get("jwks_uri") instanceof Value.Text(String text) ? text : "");
        if (!ProviderClient.isConfidential(url) && !ProviderClient.origin(url).equals(origin())) {
            throw client.failure("publishes its keys without TLS");
        }
        return url;
    }

    private Value.Struct get(URI url) throws LoginException {
        return client.requireJson(client.send(ProviderClient.newRequest(url)
                .header("Accept", "application/json")
                .build()));
    }

    private static long millisSince(long nanoTime) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanoTime);
    }
}
