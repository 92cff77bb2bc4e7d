package io.ibid.simulation.team;

import io.ibid.core.database.Database;

/** A range of the server's wall time, with both ends. */
record ClockRange(long firstMs, long lastMs) {
    static final ClockRange ALWAYS = new ClockRange(Long.MIN_VALUE, Long.MAX_VALUE);

    static ClockRange now(Database server) {
        long nowMs = server.clock().wallMs();
        return new ClockRange(nowMs, nowMs);
    }

    boolean overlaps(ClockRange other) {
        return Math.max(firstMs, other.firstMs) <= Math.min(lastMs, other.lastMs);
    }
}
