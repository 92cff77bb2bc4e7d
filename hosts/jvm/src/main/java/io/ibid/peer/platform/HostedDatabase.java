package io.ibid.peer.platform;

import io.ibid.runtime.sync.PowerState;
import java.nio.file.Path;

/**
 * An open database, as its {@link Host} sees it. Calls may block, and have no effect once the database is closed.
 * Thread-safe.
 */
public interface HostedDatabase {
    Path directory();

    boolean isSyncActive();

    /** Whether sync is active and mDNS is enabled. */
    boolean needsMulticast();

    /**
     * Sets the power state, which is initially the foreground. The database {@linkplain #reconnect reconnects} if the
     * new state is less restrictive than the old one.
     */
    void setPowerState(PowerState state);

    /**
     * Ends the backoff of dials and logins, probes the open links, and restarts discovery, because the network may have
     * changed.
     */
    void reconnect();
}
