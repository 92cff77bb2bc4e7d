package io.ibid.server.admission;

import io.ibid.server.http.Failure;
import io.ibid.server.http.Refusal;
import java.util.concurrent.TimeUnit;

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
     * @throws Refusal 429 if the client has exceeded the rate
     */
    public void count(String client) {
        long waitNanos = buckets.take(client);
        if (waitNanos > 0) {
            long seconds = Math.ceilDiv(waitNanos, TimeUnit.SECONDS.toNanos(1));
            throw Failure.tooManyRequests(
                            "this " + clientKind + " has exceeded its limit of " + rate + "; retry in " + seconds
                                    + " s",
                            seconds)
                    .refusal();
        }
    }
}
