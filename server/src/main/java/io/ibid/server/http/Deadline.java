package io.ibid.server.http;

import static io.ibid.core.threshold.ServerThreshold.HTTP_REQUEST_TIMEOUT_MS;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The moment at which a request has taken too long. */
public record Deadline(Duration limit, long atNanos) {

    /** For a request whose body has just been read. */
    public static Deadline ofRequest() {
        Duration limit = Duration.ofMillis(HTTP_REQUEST_TIMEOUT_MS.startTimer());
        return new Deadline(limit, System.nanoTime() + limit.toNanos());
    }

    public boolean hasPassed() {
        return remainingMs() <= 0;
    }

    /** Rounded up, so that 0 means passed. */
    public long remainingMs() {
        return TimeUnit.NANOSECONDS.toMillis(atNanos - System.nanoTime() + 999_999);
    }
}
