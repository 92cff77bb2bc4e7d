package io.ibid.cluster.objects.store;

import io.ibid.core.error.IbidException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches temporary credentials, and renews them after half of their remaining lifetime. While a renewal runs or fails,
 * the old ones serve until they expire. Thread-safe.
 */
final class RenewedCredentials implements S3Credentials.Source {
    private static final Logger LOG = LoggerFactory.getLogger(RenewedCredentials.class);

    /** For an issuer that names no expiry. */
    private static final Duration ASSUMED_LIFETIME = Duration.ofMinutes(10);

    private final Supplier<S3Credentials> issuer;
    private final InstantSource clock;
    private final ReentrantLock renewing = new ReentrantLock();
    private volatile @Nullable Cached cached;

    private record Cached(S3Credentials credentials, Instant renewAt, Instant expiry) {
        static Cached of(S3Credentials credentials, Instant now, Instant expiry) {
            return new Cached(
                    credentials, now.plus(Duration.between(now, expiry).dividedBy(2)), expiry);
        }
    }

    RenewedCredentials(Supplier<S3Credentials> issuer, InstantSource clock) {
        this.issuer = issuer;
        this.clock = clock;
    }

    @Override
    public S3Credentials get() {
        Cached valid = valid();
        if (valid == null) {
            awaitLock();
        } else if (clock.instant().isBefore(valid.renewAt()) || !renewing.tryLock()) {
            return valid.credentials();
        }
        try {
            return renew();
        } finally {
            renewing.unlock();
        }
    }

    private @Nullable Cached valid() {
        Cached known = cached;
        return known != null && clock.instant().isBefore(known.expiry()) ? known : null;
    }

    private void awaitLock() {
        try {
            renewing.lockInterruptibly();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TransientFailure("the wait for credentials for S3 was interrupted", e);
        }
    }

    private S3Credentials renew() {
        Cached old = valid();
        Instant now = clock.instant();
        if (old != null && now.isBefore(old.renewAt())) {
            return old.credentials();
        }
        try {
            S3Credentials issued = issuer.get();
            cached = Cached.of(issued, now, issued.expiry() == null ? now.plus(ASSUMED_LIFETIME) : issued.expiry());
            return issued;
        } catch (IbidException e) {
            if (old == null) {
                throw e;
            }
            LOG.warn("The credentials for S3 expire at {}, and renewing them failed: {}", old.expiry(), e.getMessage());
            cached = Cached.of(old.credentials(), now, old.expiry());
            return old.credentials();
        }
    }

    @Override
    public boolean onRejected(S3Credentials rejected) {
        Cached known = cached;
        if (known != null && known.credentials().equals(rejected)) {
            cached = null;
        }
        return true;
    }
}
