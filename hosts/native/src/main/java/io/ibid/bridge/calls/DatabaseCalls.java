package io.ibid.bridge.calls;

import io.ibid.core.env.Env;
import io.ibid.core.env.Offload;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.app.HostedLifecycle;
import io.ibid.peer.app.SettingWarnings;
import io.ibid.peer.app.Transports;
import io.ibid.peer.platform.ThreadPool;
import io.ibid.peer.platform.Threads;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.Offloaded;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.EngineCalls;
import io.ibid.runtime.calls.Failover;
import io.ibid.runtime.calls.OpenOptions;
import io.ibid.runtime.calls.tabs.LastLogout;
import io.ibid.runtime.calls.tabs.TabAddresses;
import io.ibid.runtime.calls.tabs.TabSync;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.sync.SetterOrder;
import io.ibid.runtime.sync.SyncLifecycle;
import io.ibid.runtime.threshold.SdkThreshold;

/** The calls of one open database that only the native library has. */
final class DatabaseCalls {
    private static final int FILE_THREADS = 4;

    private final OpenDatabase database;
    private final ThreadPool settingThread;
    private final ThreadPool fileThreads;
    private final SyncLifecycle sync;
    private final HostedLifecycle forHost;
    private final boolean hasTabs;
    private final TrustCalls trust;

    /** Loop only. */
    private boolean hasSyncEnded;

    /** Reads the small peer info, so the loop must not call this constructor. */
    DatabaseCalls(OpenDatabase database, OpenOptions options) {
        ServerAddress server = options.server();
        this.hasTabs = options.hasTabs();
        this.trust = new TrustCalls(database.sync(), options.serverCaFile() != null);
        this.database = database;
        this.settingThread = newPool("ibid-" + database.databaseId() + "-settings", 1);
        this.fileThreads = newPool("ibid-" + database.databaseId() + "-files", FILE_THREADS);
        database.engine().systemInfo().setLanguage(options.language());
        database.engine().device().open();
        Transports transports = new Transports(database, server != null, DatabaseCalls::rejectHttp, settingThread);
        this.sync = database.engine().newLifecycle(server, transports);
        this.forHost = new HostedLifecycle(database, sync, this::startChangeOfHost);
    }

    HostedLifecycle forHost() {
        return forHost;
    }

    private void startChangeOfHost(SetterOrder.Setter change) {
        database.loop().execute(() -> {
            if (!hasSyncEnded) {
                change.start(SetterOrder.logFailure("Following the device's state"));
            }
        });
    }

    /** The threads start on demand, and end when idle. */
    private static ThreadPool newPool(String name, int threads) {
        return ThreadPool.urgent(Threads.daemons(name), threads, SdkThreshold.IDLE_THREAD_MS.value());
    }

    private static HttpListener rejectHttp() {
        throw new IbidException(
                ErrorCode.SDK_UNSUPPORTED,
                "Cannot listen for HTTP: the native library has no web server. Disable listen.http, and listen for peers with listen.tcp");
    }

    /** Registers these calls and the engine's. Loop only. */
    EngineCalls register(Calls calls) {
        database.engine().database().assertOnLoop();
        EngineCalls.Setup setup = new EngineCalls.Setup(
                database.directory().toString(), sync, Failover.NONE, "task", SettingWarnings::ofInert);
        EngineCalls shared = new EngineCalls(database.engine(), calls, setup);
        Offload files = Offloaded.to(fileThreads, database.loop());
        new DiskCalls(database, files).register(calls);
        new AttachmentFileCalls(database.attachments(), shared.handles(), files).register(calls);
        new DiscoveryCalls(database.sync(), sync).register(calls);
        new RadioCalls(database, sync).register(calls);
        trust.register(calls);
        if (hasTabs) {
            Env env = database.engine().env();
            new TabSync(sync, new LastLogout(null, env.clock()), env.timers()).register(calls);
            new TabAddresses(sync, shared.sync()).register(calls);
        }
        return shared;
    }

    /** See {@link CallHost#endSync}. Loop only. */
    void endSync() {
        database.engine().database().assertOnLoop();
        hasSyncEnded = true;
        sync.close(SetterOrder.logFailure("Stopping the sync of the database " + database.databaseId()));
    }

    /** Ends the threads, after {@link EngineCalls#close}. Work with files fails once the database is closed. */
    void close() {
        fileThreads.shutdown();
        settingThread.shutdownNow();
    }
}
