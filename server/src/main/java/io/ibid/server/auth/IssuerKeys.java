package io.ibid.server.auth;

import static io.ibid.core.threshold.LoginThreshold.OIDC_KEYS_CACHE_MS;
import static io.ibid.core.threshold.LoginThreshold.OIDC_KEYS_FETCH_INTERVAL_MS;
import static io.ibid.core.threshold.LoginThreshold.OIDC_KEYS_MAX_AGE_MS;

import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSet;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.net.URI;
import java.net.http.HttpRequest;
import java.text.ParseException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of an OpenID Connect issuer, found by discovery and cached. Nothing is fetched before the first login, so the server
 * starts while the issuer is down.
 *
 * <p>A key is unknown only if a fetch that began after the login arrived does not have it, so no login is rejected during a key rotation.
 * Concurrent logins share that fetch. Thread-safe; blocks.
 */
final class IssuerKeys {
    private static final Logger log = LoggerFactory.getLogger(IssuerKeys.class);

    private final String issuer;
    private final ProviderClient client;
    private final ReentrantLock fetching = new ReentrantLock();
    private volatile @Nullable Fetch latest;

    /**
     * The outcome of an attempt to fetch the keys. Times are those of {@link System#nanoTime}.
     *
     * @param keys after a failure, those of the last success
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

    IssuerKeys(String issuer, ProviderClient client) {
        this.issuer = issuer;
        this.client = client;
    }

    /** The matching keys; empty when the issuer has none. */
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
        Value.Struct discovery = get(URI.create(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration"));
        if (!discovery.get("issuer").equals(Value.of(issuer))) {
            throw client.failure("names another \"issuer\" in its discovery document than the configured one");
        }
        try {
            URI url = ProviderClient.parseUrl(
                    "jwks_uri", discovery.get("jwks_uri") instanceof Value.Text(String text) ? text : "");
            if (!ProviderClient.isConfidential(url)) {
                throw client.failure("publishes its keys without TLS");
            }
            return JWKSet.parse(Json.write(get(url))).toPublicJWKSet();
        } catch (IbidException | ParseException e) {
            throw client.failure("publishes no usable key set: " + e.getMessage());
        }
    }

    private Value.Struct get(URI url) throws LoginException {
        return client.requireJson(client.send(
                HttpRequest.newBuilder(url).header("Accept", "application/json").build()));
    }

    private static long millisSince(long nanoTime) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanoTime);
    }
}
