package io.ibid.simulation.team;

import io.ibid.core.database.Database;
import io.ibid.simulation.network.VirtualTime;
import java.util.Collection;
import java.util.Collections;
import java.util.Objects;
import java.util.TreeMap;

/** What the servers' clocks have shown, through jumps and failovers. One thread. */
final class ClockHistory {
    /** A server begins and ends a share within this time. */
    static final long DELAY_MS_MAX = 60_000;

    private final VirtualTime time;

    /** The lead of the wall clock over the virtual time, by the virtual microsecond at which it began. */
    private final TreeMap<Long, Long> offsetsMs = new TreeMap<>();

    ClockHistory(VirtualTime time) {
        this.time = time;
    }

    /** Must be called for each new server, and after each jump. */
    void read(Database server) {
        offsetsMs.put(time.nowUs(), server.clock().wallMs() - time.nowUs() / 1_000);
    }

    /** Returns the times by which the server may decide now. */
    ClockRange lastMinute() {
        long nowMs = time.nowUs() / 1_000;
        long fromUs = Objects.requireNonNullElse(offsetsMs.floorKey(time.nowUs() - DELAY_MS_MAX * 1_000), 0L);
        Collection<Long> recent = offsetsMs.tailMap(fromUs).values();
        return new ClockRange(nowMs - DELAY_MS_MAX + Collections.min(recent), nowMs + Collections.max(recent));
    }
}
