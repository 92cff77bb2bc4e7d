package io.ibid.server.http;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The moment at which a request times out. */
public record Deadline(Duration limit, long atNanos) {

    /** Returns a deadline with the default time limit. */
    public static Deadline ofRequest() {
        return ofRequest(Limits.DEFAULT);
    }

    /** Returns the deadline of a request whose body has just been read. */
    public static Deadline ofRequest(Limits limits) {
        Duration limit = Duration.ofMillis(limits.timeoutMs().startTimer());
        return new Deadline(limit, System.nanoTime() + limit.toNanos());
    }

    public boolean hasPassed() {
        return remainingMs() <= 0;
    }

    /** Returns the remaining time, rounded up, so that 0 means that the deadline has passed. */
    public long remainingMs() {
        return TimeUnit.NANOSECONDS.toMillis(atNanos - System.nanoTime() + 999_999);
    }
}
