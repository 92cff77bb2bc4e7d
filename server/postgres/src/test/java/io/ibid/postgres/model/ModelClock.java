package io.ibid.postgres.model;

import io.ibid.core.env.Clock;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** The time of the server, the devices and the connector. Only the model moves it. Thread-safe. */
final class ModelClock implements Clock {
    /** Lies ahead of PostgreSQL's own clock, by which nothing expires then. */
    private static final long START_MS = Instant.parse("2060-01-01T00:00:00Z").toEpochMilli();

    private final AtomicLong elapsedMs = new AtomicLong();

    void advance(long ms) {
        elapsedMs.addAndGet(ms);
    }

    @Override
    public long wallMs() {
        return START_MS + elapsedMs.get();
    }

    @Override
    public long monotonicMs() {
        return elapsedMs.get();
    }
}
