package io.ibid.server.auth;

import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.diagnosis.Finding;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** The providers that could not decide their last login, for {@code system:sync_diagnosis}. Thread-safe. */
final class ProviderFailures {
    /** Devices retry far more often, so nobody still waits for a login that failed this long ago. */
    private static final Duration REPORTED_FOR = Duration.ofHours(1);

    private record FailedLogin(String reason, Instant time) {}

    private final InstantSource clock;
    private final Map<String, FailedLogin> lastByProvider = new ConcurrentSkipListMap<>();

    ProviderFailures(InstantSource clock) {
        this.clock = clock;
    }

    /** Asks a provider, and notes whether it has worked. */
    Identity authenticate(IdentityProvider provider, String databaseId, String token) throws LoginException {
        try {
            Identity identity = provider.authenticate(databaseId, token);
            lastByProvider.remove(provider.name());
            return identity;
        } catch (LoginException e) {
            if (e.isTemporary()) {
                lastByProvider.put(provider.name(), new FailedLogin(e.logMessage(), clock.instant()));
            } else if (provider instanceof WebhookProvider) { // a malformed token is rejected without its issuer
                lastByProvider.remove(provider.name());
            }
            throw e;
        }
    }

    /** Returns a finding for each failing provider, with the provider's name as its address. */
    List<Finding> findings() {
        Instant oldest = clock.instant().minus(REPORTED_FOR);
        return lastByProvider.entrySet().stream()
                .filter(last -> last.getValue().time().isAfter(oldest))
                .map(last -> findingOf(last.getKey(), last.getValue()))
                .toList();
    }

    private static Finding findingOf(String provider, FailedLogin failure) {
        String message = "Logins with the provider " + provider + " fail: " + failure.reason() + ".";
        String detail = "its last login failed at " + failure.time().truncatedTo(ChronoUnit.SECONDS);
        return new Finding(Cause.PROVIDER_FAILING, message, null, provider, null, null, detail);
    }
}
