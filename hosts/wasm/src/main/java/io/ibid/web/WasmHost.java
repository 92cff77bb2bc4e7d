package io.ibid.web;

import io.ibid.core.database.Database;
import io.ibid.core.database.DatabaseConfig;
import io.ibid.core.env.Env;
import io.ibid.core.env.Links;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryBudget;
import io.ibid.core.query.execution.Procedures;
import io.ibid.core.settings.Parameters;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.runtime.DatabaseConfigs;
import io.ibid.runtime.Engine;
import io.ibid.runtime.EngineHost;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.EngineCalls;
import io.ibid.runtime.calls.OpenOptions;
import io.ibid.runtime.calls.tabs.LastLogout;
import io.ibid.runtime.device.LogUploads;
import io.ibid.runtime.device.Machine;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.EncodedCredential;
import io.ibid.runtime.login.LoginHost;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.sync.ServerOnlySync;
import io.ibid.runtime.sync.SyncState;
import io.ibid.web.calls.WebCalls;
import io.ibid.web.device.EngineLog;
import io.ibid.web.device.HostMachine;
import io.ibid.web.disk.DatabaseFolder;
import io.ibid.web.disk.HostCrypto;
import io.ibid.web.disk.HostFiles;
import io.ibid.web.engine.Loop;
import io.ibid.web.engine.RestingExecutor;
import io.ibid.web.sync.Network;
import io.ibid.web.sync.ServerClient;
import io.ibid.web.sync.ServerLinks;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Runs an {@link Engine} and its calls on the single thread of a worker. */
public final class WasmHost implements EngineHost {
    private static final Logger LOG = Logs.of(WasmHost.class);

    /** The usual remedies of these causes name options of the command line. */
    private static final Map<Cause, String> REMEDIES = Map.of(
            Cause.NO_TRANSPORT,
            "Configure { mode: 'server', url }, or in Node install @ibid/native to sync without a server.",
            Cause.NO_CREDENTIAL,
            "Call auth.login in the expiration handler.",
            Cause.WRONG_ADDRESS,
            "Give DittoConfig the URL of the server's HTTP port, such as https://host:4080.",
            Cause.CONNECTION_DENIED,
            "Allow the page's origin with the server's --cors-origin, and the local network in the browser's settings for the site. Check the URL and the connection request handler.",
            Cause.UNTRUSTED_SERVER,
            "Give the server a trusted certificate for the name in the URL. In Node, serverCaFile trusts a private CA.");

    private final Loop loop;
    private final HostFiles files;
    private final EngineLog log = new EngineLog();
    private final Parameters parameters;
    private final DatabaseFolder folder;
    private final Machine machine;
    private final Engine engine;
    private final EngineCalls engineCalls;
    private final @Nullable ServerAddress server;
    private final ServerClient client;
    private final ServerLinks links;

    public WasmHost(Loop loop, Calls calls, HostFiles files, HostCrypto crypto, Network network, OpenOptions options) {
        this.loop = loop;
        this.files = files;
        Logs.install(log);
        String databaseId = options.databaseId();
        Parameters.warnings(options.systemParameters()).forEach(LOG::warn);
        this.parameters = new Parameters(false, Map.of(), options.systemParameters());
        this.server = options.server();
        this.client = new ServerClient(network);
        byte[] encryptionKey = options.encryptionKey();
        this.folder = new DatabaseFolder(files, crypto, databaseId, encryptionKey, loop, new MemoryBudget(heapBytes()));
        this.machine = new HostMachine(options.machine(), folder);
        try {
            this.engine = new Engine(this);
            Database database = engine.database();
            folder.watch(database);
            database.sync().peers().saveAcknowledgementsPromptly();
            this.links = new ServerLinks(loop, client, engine.logins(), engine.dialling());
            engine.device().open();
            LastLogout lastLogout = new LastLogout(folder.lastLogout(), loop);
            this.engineCalls = WebCalls.register(calls, engine, options, lastLogout, log);
            loop.onFailure(engine::onTaskFailed);
            loop.execute(engine::start);
        } catch (DamagedFileException damage) {
            folder.salvage(); // the worker then starts another engine
            throw damage;
        }
    }

    @Override
    public Env env() {
        return new Env(
                loop,
                loop,
                loop,
                loop,
                loop,
                loop.fsyncs(files::confirmExistence),
                this::dial,
                folder.deviceKey(),
                folder.blobs(),
                folder.durable(),
                folder.scratch(),
                folder.memory());
    }

    private void dial(String address, Links.Dialler dialler) {
        links.dial(address, dialler);
    }

    @Override
    public Executor loop() {
        return loop;
    }

    @Override
    public DatabaseConfig config() {
        return DatabaseConfigs.of(folder.identity(), parameters, false, false);
    }

    @Override
    public Machine machine() {
        return machine;
    }

    @Override
    public SyncState syncState() {
        return new ServerOnlySync(engine.database(), engine.dialling()::isActive, this::isLoggedIn);
    }

    private boolean isLoggedIn() {
        return server != null && engine.logins().view().current(server) != null;
    }

    @Override
    public LoginHost logins() {
        return new LoginHost(
                folder.deviceKey().peerKey(),
                folder.deviceKey()::signInDer,
                EncodedCredential::read,
                folder.logins(),
                client,
                loop);
    }

    @Override
    public SystemCollection logs() {
        return log;
    }

    @Override
    public LogUploads.LogArchive logArchive() {
        return out -> out.write(log.archive());
    }

    @Override
    public Procedures procedures(Caller caller) {
        return metadata -> {
            throw new IbidException(ErrorCode.QUERY_UNSUPPORTED, "The JavaScript SDK makes no support bundles");
        };
    }

    @Override
    public Map<Cause, String> remedies() {
        return REMEDIES;
    }

    @Override
    public Executor observerExecutor() {
        return new RestingExecutor(loop);
    }

    /** Runs what a page has sent, on the loop and in order. */
    public void post(Runnable task) {
        engineCalls.whenReady(() -> loop.execute(task));
    }

    public Engine engine() {
        return engine;
    }

    public Database database() {
        return engine.database();
    }

    /** Closes the database, and then runs {@code done}. Loop only. */
    public void close(Runnable done) {
        engineCalls.close(() -> engine.logins().close(() -> {
            try {
                loop.close();
                engine.database().close();
                folder.close();
            } finally {
                done.run();
            }
        }));
        engine.stop();
    }
}
