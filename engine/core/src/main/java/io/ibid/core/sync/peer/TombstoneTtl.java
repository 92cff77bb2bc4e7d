package io.ibid.core.sync.peer;

import io.ibid.core.env.Logs;
import org.slf4j.Logger;

/**
 * How long tombstones are kept: as long as configured, but no longer than any server that this device connects to keeps
 * them. A tombstone that outlived the server's would be new to the server, and would circulate for ever. In all hours
 * here, 0 means for ever. Loop only.
 */
public final class TombstoneTtl {
    private static final Logger log = Logs.of(TombstoneTtl.class);
    private static final long HOUR_MS = 3_600_000;

    private long configuredHours;
    private boolean resurrects;

    /** The shortest time in any server's HELLO; also 0 before the first. */
    private long serverHours;

    public TombstoneTtl(long configuredHours) {

        this.configuredHours = configuredHours;
    }

    /** Applies a new {@code tombstone_ttl_hours}. */
    public void setConfiguredHours(long hours) {
        if (hours != configuredHours) {
            configuredHours = hours;
            warnIfCapped();
        }
    }

    public long configuredHours() {
        return configuredHours;
    }

    /** Returns the number of hours that applies. */
    public long hours() {
        return isCapped() ? serverHours : configuredHours;
    }

    /** Returns the hour since 1970 of the oldest tombstones that a lifetime keeps; 0 if it keeps all. */
    public static long oldestHour(long lifetimeHours, long wallMs) {
        return lifetimeHours == 0 ? 0 : Math.max(0, wallMs / HOUR_MS - lifetimeHours);
    }

    public void setResurrects(boolean resurrects) {
        this.resurrects = resurrects;
    }

    /**
     * Returns whether {@code stale_peer_policy} lets a stale copy bring a document back once its tombstone is purged.
     */
    public boolean resurrects() {
        return resurrects;
    }

    /** Applies the time in the HELLO of one of this peer's own servers. */
    public void onServerConnected(long remoteHours) {
        if (remoteHours > 0 && (serverHours == 0 || remoteHours < serverHours)) {
            serverHours = remoteHours;
            warnIfCapped();
        }
    }

    private void warnIfCapped() {
        if (isCapped()) {
            log.warn(
                    "tombstone_ttl_hours is {} here but {} at the server; the server's shorter time applies",
                    configuredHours == 0 ? "unlimited" : configuredHours,
                    serverHours);
        }
    }

    private boolean isCapped() {
        return serverHours > 0 && (configuredHours == 0 || configuredHours > serverHours);
    }
}
