package io.ibid.web;

import io.ibid.core.database.Database;
import io.ibid.core.env.Env;
import io.ibid.core.env.Links;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryBudget;
import io.ibid.core.settings.Parameters;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseConfigs;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.sync.ConnectionGate;
import io.ibid.runtime.sync.SyncState;
import io.ibid.web.device.ConnectionRequests;
import io.ibid.web.device.DeviceCalls;
import io.ibid.web.device.EngineLog;
import io.ibid.web.device.ServerOnlySync;
import io.ibid.web.disk.DatabaseFolder;
import io.ibid.web.disk.HostCrypto;
import io.ibid.web.disk.HostFiles;
import io.ibid.web.engine.Calls;
import io.ibid.web.engine.Loop;
import io.ibid.web.store.StoreCalls;
import io.ibid.web.sync.Network;
import io.ibid.web.sync.SyncCalls;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One open database on the thread of a worker. This class only connects the parts, and closes them in order. */
public final class Engine {
    private static final Logger LOG = Logs.of(Engine.class);

    /** The size of heap from which the memory budget is derived. A worker cannot ask for its real limit. */
    private static final long HEAP_BYTES = 1L << 30;

    private final Loop loop;
    private final Calls calls;
    private final DatabaseFolder folder;
    private final Database database;
    private final StoreCalls store;
    private final SyncCalls sync;

    /** @param options what the page has configured, such as {@code databaseID} */
    public Engine(Loop loop, Calls calls, HostFiles files, HostCrypto crypto, Network network, Value.Struct options) {
        this.loop = loop;
        this.calls = calls;
        EngineLog log = new EngineLog();
        Logs.install(log);
        String databaseId = DatabaseConfigs.checkedId(((Value.Text) options.get("databaseID")).value());
        Parameters parameters = parameters(options);
        ServerAddress server = serverOf(options);
        byte[] encryptionKey = options.get("encryptionKey") instanceof Value.Binary key ? key.bytes() : null;
        this.folder = new DatabaseFolder(files, crypto, databaseId, encryptionKey, loop, new MemoryBudget(HEAP_BYTES));

        try {
            ConnectionGate gate = new ConnectionGate(this::dial, loop, loop);
            new ConnectionRequests(loop, gate).register(calls);
            Env env = new Env(
                    loop,
                    loop,
                    loop,
                    loop,
                    loop,
                    loop.fsyncs(files::confirmExistence),
                    gate,
                    folder.deviceKey(),
                    folder.blobs(),
                    folder.durable(),
                    folder.scratch(),
                    folder.memory());
            this.database = new Database(env, DatabaseConfigs.of(folder.identity(), parameters, false, false));
            folder.watch(database);
            folder.register(calls);
            this.store = new StoreCalls(database, loop);
            store.register(calls);
            SyncCalls.Device signer = new SyncCalls.Device(
                    folder.deviceKey().peerKey(), folder.deviceKey()::signInDer, folder.logins(), folder.lastLogout());
            this.sync = new SyncCalls(loop, network, database, signer, server);
            sync.register(calls);
            Value.Struct machine = options.get("machine") instanceof Value.Struct given ? given : Value.Struct.EMPTY;
            SyncState syncState = new ServerOnlySync(database, sync::isStarted, sync::hasCredential);
            new DeviceCalls(store.runner(), loop, folder, syncState, log, machine).register(calls);
            loop.onFailure(this::stopWrites);
            loop.execute(database.indexing()::resume);
        } catch (DamagedFileException damage) {
            folder.salvage(); // the worker then starts another engine
            throw damage;
        }
    }

    private void dial(String address, Links.Dialler dialler) {
        sync.dial(address, dialler);
    }

    private static @Nullable ServerAddress serverOf(Value.Struct options) {
        return options.get("connect") instanceof Value.Struct connect
                        && connect.get("mode").equals(Value.of("server"))
                        && connect.get("url") instanceof Value.Text(String url)
                ? ServerAddress.parse(url)
                : null;
    }

    private static Parameters parameters(Value.Struct options) {
        Value.Struct configured =
                options.get("systemParameters") instanceof Value.Struct given ? given : Value.Struct.EMPTY;
        Parameters.warnings(configured).forEach(LOG::warn);
        return new Parameters(false, Map.of(), configured);
    }

    /** Runs what a page has sent, on the loop and in order. */
    public void post(Runnable task) {
        sync.whenReady(() -> loop.execute(task));
    }

    public Database database() {
        return database;
    }

    /** Loop. Closes the database, and then runs {@code done}. */
    public void close(Runnable done) {
        calls.cancelAll();
        database.indexing().stop();
        database.liveQueries().stop();
        database.attachments().close(new IbidException(ErrorCode.STORE_CLOSED, "The database is closed"));
        store.close(() -> {
            try {
                loop.close();
                database.close();
                folder.close();
            } finally {
                done.run();
            }
        });
    }

    /**
     * A task of the loop threw. Unless a read has failed, an invariant is broken, and nothing after it can be trusted.
     */
    private void stopWrites(Throwable cause) {
        if (!database.readFailures().recoverFrom(cause)) {
            LOG.error("A broken invariant stops the database {}", database.databaseId(), cause);
            database.writer().makeReadOnly(cause);
        }
    }
}
