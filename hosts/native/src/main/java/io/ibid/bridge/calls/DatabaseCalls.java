package io.ibid.bridge.calls;

import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.link.ServerAddress;
import org.jspecify.annotations.Nullable;

/** The calls of one open database that only the native library has. */
final class DatabaseCalls {
    private final OpenDatabase database;
    private final Workers workers;
    private final DeviceCalls device;
    private final SyncCalls sync;

    /** Null if the database has no server. */
    private final @Nullable AuthCalls auth;

    /**
     * Reads the small peer info, so the loop must not call this constructor.
     *
     * @param server the server at which the application logs in; null if the database has none
     */
    DatabaseCalls(OpenDatabase database, @Nullable ServerAddress server) {
        this.database = database;
        this.workers = new Workers(database.engine());
        this.device = new DeviceCalls(database, workers);
        this.auth = server == null ? null : new AuthCalls(database, server, workers);
        this.sync =
                new SyncCalls(database, server, workers, () -> auth != null && auth.hasHandler(), device::announceName);
    }

    /** Loop only. */
    void register(Calls calls) {
        device.register(calls);
        sync.register(calls);
        if (auth == null) {
            AuthCalls.registerUnsupported(calls);
        } else {
            auth.register(calls, sync::stop);
        }
        new AttachmentCalls(database, workers).register(calls);
        new DiscoveryCalls(database.sync(), workers).register(calls);
        new RadioCalls(database, workers).register(calls);
    }

    /** See {@link CallHost#endSync}. Loop only. */
    void endSync() {
        sync.end();
    }

    /** Applies an ALTER SYSTEM to discovery and the radios. Loop only. */
    void onParametersChanged() {
        workers.post(database.sync()::parametersChanged);
    }

    /**
     * Waits for the queued setters. Call it off the loop, after the calls are cancelled and before the database closes.
     */
    void close() throws InterruptedException {
        workers.close();
    }
}
