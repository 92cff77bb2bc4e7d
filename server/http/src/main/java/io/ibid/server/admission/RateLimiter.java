package io.ibid.server.admission;

import static io.ibid.server.threshold.ListenerThreshold.RATE_LIMIT_CLIENTS;

import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Counts the requests of each client against a rate. Rejected requests do not count. Thread-safe. */
public final class RateLimiter {
    private final Rate rate;
    private final String clientKind;
    private final TokenBuckets buckets;

    /**
     * Creates a limiter.
     *
     * @param clientKind the word for a client in the error message, such as "key"
     */
    public RateLimiter(Rate rate, String clientKind) {
        this.rate = rate;
        this.clientKind = clientKind;
        this.buckets = new TokenBuckets(rate, System::nanoTime);
    }

    /**
     * Counts one request.
     *
     * @throws Rejection 429 if the client has exceeded the rate
     */
    public void count(String client) {
        long waitNanos = buckets.take(client);
        if (waitNanos > 0) {
            long seconds = Math.ceilDiv(waitNanos, TimeUnit.SECONDS.toNanos(1));
            throw Failure.tooManyRequests(
                            "this " + clientKind + " has exceeded its limit of " + rate + "; retry in " + seconds
                                    + " s",
                            seconds)
                    .rejection();
        }
    }

    /**
     * One token bucket for each client, stored as the time at which the bucket is full again (the generic cell rate
     * algorithm). When there are too many clients, the least recently seen one is discarded, which refills its bucket.
     * Thread-safe.
     */
    static final class TokenBuckets {
        private final long tokenNanos;
        private final long capacityNanos;
        private final LongSupplier nanoTime;
        private final SequencedMap<String, Long> fullAtNanos = new LinkedHashMap<>(16, 0.75f, true);

        TokenBuckets(Rate rate, LongSupplier nanoTime) {
            this.tokenNanos = TimeUnit.SECONDS.toNanos(rate.seconds()) / rate.requests();
            this.capacityNanos = tokenNanos * rate.requests();
            this.nanoTime = nanoTime;
        }

        /** Takes a token and returns 0, or returns the nanoseconds until the client has one. */
        synchronized long take(String client) {
            long now = nanoTime.getAsLong();
            long usedNanos = Math.max(0, fullAtNanos.getOrDefault(client, now) - now) + tokenNanos;
            if (usedNanos > capacityNanos) {
                return usedNanos - capacityNanos;
            }
            fullAtNanos.put(client, now + usedNanos);
            if (RATE_LIMIT_CLIENTS.isExceededBy(fullAtNanos.size())) {
                fullAtNanos.pollFirstEntry();
            }
            return 0;
        }
    }
}
