package io.ibid.peer.runtime;

import io.ibid.core.database.DatabaseConfig;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Env;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Randomness;
import io.ibid.core.query.execution.Procedures;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.peer.logging.LogCollection;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.platform.Host;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.LoginFile;
import io.ibid.peer.runtime.folder.MetadataFile;
import io.ibid.peer.runtime.thread.DatabaseThreads;
import io.ibid.peer.runtime.thread.StatementThread;
import io.ibid.peer.transport.Transport;
import io.ibid.runtime.EngineHost;
import io.ibid.runtime.device.LogUploads;
import io.ibid.runtime.device.Machine;
import io.ibid.runtime.device.MetadataStore;
import io.ibid.runtime.login.LoginHost;
import io.ibid.runtime.login.MirroredLoginStore;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.sync.SyncState;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Supplies an engine with the threads, files and sockets of the JVM. */
final class JvmHost implements EngineHost {
    private final DatabaseOptions options;
    private final DatabaseDirectory directory;
    private final DatabaseThreads threads;
    private final Transport transport;
    private final Clock clock;
    private final Randomness randomness;

    /** Still under construction when this host is created. */
    private final OpenDatabase database;

    JvmHost(
            DatabaseOptions options,
            DatabaseDirectory directory,
            DatabaseThreads threads,
            Transport transport,
            Clock clock,
            Randomness randomness,
            OpenDatabase database) {
        this.options = options;
        this.directory = directory;
        this.threads = threads;
        this.transport = transport;
        this.clock = clock;
        this.randomness = randomness;
        this.database = database;
    }

    @Override
    public Env env() {
        return new Env(
                clock,
                randomness,
                threads.timers(),
                threads.workers(),
                options.leadership() == null ? threads.workers() : threads.transfers(),
                threads.syncs(),
                transport,
                directory.deviceKey(),
                directory.blobs(),
                directory.durable(),
                directory.scratch(),
                directory.memory());
    }

    @Override
    public Executor loop() {
        return threads.loop();
    }

    @Override
    public DatabaseConfig config() {
        return options.config(directory.identity());
    }

    @Override
    public Machine machine() {
        return new JvmMachine(directory.path(), isInMemory());
    }

    @Override
    public LoginHost logins() {
        return transport.loginHost(new MirroredLoginStore(
                new LoginFile(directory.path().resolve("ditto_auth/logins"), directory.cipher()),
                new LoginFile(directory.path().resolve("ditto_auth/logins.copy"), directory.cipher())));
    }

    @Override
    public SyncState syncState() {
        return database.sync();
    }

    @Override
    public MetadataStore metadataStore(LocalState localState) {
        return new MetadataFile(directory, threads.workers());
    }

    @Override
    public SystemCollection logs() {
        return new LogCollection();
    }

    @Override
    public LogUploads.@Nullable LogArchive logArchive() {
        return LogRouter.INSTANCE.isKept() ? LogRouter.INSTANCE::export : null;
    }

    @Override
    public Procedures procedures(Caller caller) {
        return metadata -> database.supportBundles().request(metadata, caller);
    }

    @Override
    public boolean isInMemory() {
        return options.directory() == null;
    }

    @Override
    public Executor observerExecutor() {
        return threads.observers();
    }

    @Override
    public long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    @Override
    public Offload readers() {
        return threads.readers();
    }

    @Override
    public void reportUnhandled(Throwable failure) {
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        if (handler != null) {
            handler.uncaughtException(Thread.currentThread(), failure);
        }
    }

    @Override
    public <T> T prepare(String text, Supplier<T> preparation) {
        return StatementThread.prepare(text, preparation);
    }

    @Override
    public String heapOption() {
        return Host.current().operatingSystem().equals("Android")
                ? "android:largeHeap"
                : System.getProperty(Host.HEAP_OPTION_PROPERTY, "-Xmx");
    }

    @Override
    public void beginRead() {
        database.enterCall();
    }

    @Override
    public void endRead() {
        database.exitCall();
    }
}
