package io.ibid.bridge.calls;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.app.SettingWarnings;
import io.ibid.peer.app.Transports;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.EngineCalls;
import io.ibid.runtime.calls.Failover;
import io.ibid.runtime.calls.SetterOrder;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.sync.SyncLifecycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The calls of one open database that only the native library has. */
final class DatabaseCalls {
    private static final Logger LOG = Logs.of(DatabaseCalls.class);

    private final OpenDatabase database;
    private final SetterOrder order = new SetterOrder();
    private final Workers workers;
    private final SyncLifecycle sync;

    /**
     * Reads the small peer info, so the loop must not call this constructor.
     *
     * @param server the server at which the application logs in; null if the database has none
     */
    DatabaseCalls(OpenDatabase database, @Nullable ServerAddress server) {
        this.database = database;
        this.workers = new Workers(database.engine(), order);
        database.engine().device().open();
        Transports transports = new Transports(database, server != null, DatabaseCalls::rejectHttp, workers.settings());
        this.sync = new SyncLifecycle(database.engine(), server, transports, order);
    }

    private static HttpListener rejectHttp() {
        throw new IbidException(
                ErrorCode.SDK_UNSUPPORTED,
                "Cannot listen for HTTP: the native library has no web server. Disable listen.http, and listen for peers with listen.tcp");
    }

    /** Registers these calls and the engine's. Loop only. */
    EngineCalls register(Calls calls) {
        EngineCalls.Setup setup = new EngineCalls.Setup(
                database.directory().toString(),
                order,
                sync,
                Failover.NONE,
                "task",
                SettingWarnings::ofInert,
                this::onParametersChanged);
        EngineCalls shared = new EngineCalls(database.engine(), calls, setup);
        new DiskCalls(database, workers).register(calls);
        new AttachmentFileCalls(database, shared.handles(), workers).register(calls);
        new DiscoveryCalls(database.sync(), workers).register(calls);
        new RadioCalls(database, workers).register(calls);
        return shared;
    }

    /** See {@link CallHost#endSync}. Loop only. */
    void endSync() {
        sync.close(failure -> {
            if (failure != null) {
                LOG.error("Stopping the sync of the database {} failed", database.databaseId(), failure);
            }
        });
    }

    /** Applies an ALTER SYSTEM to discovery and the radios. Loop only. */
    private void onParametersChanged() {
        workers.post(database.sync()::parametersChanged);
    }

    /**
     * Waits for the queued setters. Call it off the loop, after the calls are cancelled and before the database closes.
     */
    void close() throws InterruptedException {
        workers.close();
    }
}
