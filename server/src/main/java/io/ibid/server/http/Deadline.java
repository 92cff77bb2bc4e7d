package io.ibid.server.http;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The moment at which a request has taken too long. */
public record Deadline(Duration limit, long atNanos) {

    /** With the default time limit. */
    public static Deadline ofRequest() {
        return ofRequest(Limits.DEFAULT);
    }

    /** For a request whose body has just been read. */
    public static Deadline ofRequest(Limits limits) {
        Duration limit = Duration.ofMillis(limits.timeoutMs().startTimer());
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
