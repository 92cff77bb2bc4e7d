package io.ibid.peer.runtime;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Starts this peer's part in uploading device logs: a server fetches them, and a device responds to requests for its
 * log. Any thread.
 */
final class DeviceLogs {
    private final OpenDatabase database;
    private final boolean isServer;
    private final AtomicBoolean isStarted = new AtomicBoolean();

    DeviceLogs(OpenDatabase database, boolean isServer) {
        this.database = database;
        this.isServer = isServer;
    }

    /** Runs until the database is closed. Idempotent. */
    void start() {
        if (!isStarted.compareAndSet(false, true)) {
            return;
        }
        if (isServer) {
            LogArchives.fetch(database);
        } else {
            LogRequests.answer(database);
        }
    }
}
