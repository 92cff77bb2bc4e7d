package io.ibid.peer.runtime;

import io.ibid.runtime.Engine;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Starts this peer's part in uploading device logs: a server fetches them, and a device responds to requests for its
 * log. Any thread.
 */
final class DeviceLogs {
    private final OpenDatabase database;
    private final Engine engine;
    private final boolean isServer;
    private final AtomicBoolean isStarted = new AtomicBoolean();

    DeviceLogs(OpenDatabase database, Engine engine, boolean isServer) {
        this.engine = engine;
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
            engine.loop().execute(engine.logUploads()::check);
        }
    }
}
