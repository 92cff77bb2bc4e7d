package io.ibid.runtime;

import io.ibid.core.database.Database;
import io.ibid.core.database.DatabaseConfig;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.sync.status.CommitOutcomes;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.value.Value;
import io.ibid.runtime.attachment.AttachmentDriver;
import io.ibid.runtime.device.CollectionSizes;
import io.ibid.runtime.device.Device;
import io.ibid.runtime.device.LogUploads;
import io.ibid.runtime.device.Machine;
import io.ibid.runtime.device.ProcessInfo;
import io.ibid.runtime.device.SystemInfo;
import io.ibid.runtime.diagnosis.RefusedSubscriptions;
import io.ibid.runtime.diagnosis.SyncDiagnosis;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginStatus;
import io.ibid.runtime.login.LoginTarget;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.observer.Observers;
import io.ibid.runtime.remote.ReachablePeers;
import io.ibid.runtime.remote.RemoteQueryRunner;
import io.ibid.runtime.statement.Rights;
import io.ibid.runtime.statement.SalvageRetry;
import io.ibid.runtime.statement.StatementRunner;
import io.ibid.runtime.sync.ConnectionGate;
import io.ibid.runtime.sync.Dialling;
import io.ibid.runtime.sync.Mesh;
import io.ibid.runtime.sync.Subscription;
import io.ibid.runtime.sync.SyncLifecycle;
import io.ibid.runtime.sync.TransportHost;
import io.ibid.runtime.watch.Watched;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One open database, without threads, files or sockets. This class only connects the parts and stops them in order. An
 * {@link EngineHost} supplies the effects. Java uses the parts directly, and every other language uses them through
 * {@code io.ibid.runtime.calls}.
 *
 * <p>The host runs no task until it has constructed the engine, and then runs {@link #start} on the loop. Any thread may call
 * the getters; each part states its own confinement.
 */
public final class Engine {
    private static final Logger LOG = Logs.of(Engine.class);

    private final EngineHost host;
    private final Executor loop;
    private final ConnectionGate gate;
    private final Env env;
    private final boolean isServer;
    private final Database database;
    private final StatementRunner runner;
    private final SalvageRetry salvageRetry;
    private final Observers observers;
    private final Logins logins;
    private final Dialling dialling;
    private final Mesh mesh;
    private final Device device;
    private final Watched<CommitOutcomes> deliveries;
    private final Watched<Boolean> completion;
    private final AttachmentDriver attachments;
    private final LogUploads logUploads;
    private final SystemInfo systemInfo;
    private final SyncDiagnosis diagnosis;
    private final RefusedSubscriptions refusedSubscriptions = new RefusedSubscriptions();

    /** Run whenever a timer fires, as one soon does after the machine's sleep. Loop only. */
    private final List<Runnable> timerListeners = new ArrayList<>();

    /** Opens or creates the database in the host's storage, and blocks while it reads that. */
    public Engine(EngineHost host) {
        this.host = host;
        this.loop = host.loop();
        Env effects = host.env();
        this.gate = new ConnectionGate(effects.links(), effects.timers(), loop);
        this.env = effects.with(gate, new ListenedTimers(effects.timers()));
        DatabaseConfig config = host.config();
        this.isServer = config.sync().isServer();
        this.database = new Database(env, config);
        this.runner = new StatementRunner(database, new Rights(isServer, host.isInMemory()), host);
        this.salvageRetry = new SalvageRetry(database.damageWatch(), env.timers());
        this.observers = new Observers(runner, env, salvageRetry, host::observerExecutor, host::reportUnhandled);
        this.logins = new Logins(
                database.databaseId(),
                host.logins(),
                LoginTarget.of(database, config.sync().peerKey()),
                env.clock(),
                env.timers(),
                env.randomness(),
                loop);
        database.revocations().whenAdded(logins::forgetRevoked);
        logins.view().users().forEach(database::onSavedLogin);
        CoalescingTimer loginRestart = new CoalescingTimer(env.timers(), logins::restartAfterFullHeap);
        database.taskRecovery().whenHeapWasFull(cause -> loginRestart.schedule(0));
        this.dialling = new Dialling(database, logins);
        this.mesh = new Mesh(database, loop);
        this.device = new Device(
                database,
                mesh,
                host.machine(),
                host::syncState,
                host.metadataStore(database.localState()),
                env.timers(),
                loop);
        logins.whenChanged(device.watchedGraph()::mayHaveChanged);
        this.deliveries = new Watched<>(loop, database.sync().status()::outcomes);
        database.whenDeliveryChanged(deliveries::mayHaveChanged);
        this.completion = new Watched<>(loop, database.sync().status()::areSubscriptionsComplete);
        database.sync().status().whenRefreshed(completion::mayHaveChanged);
        this.attachments = new AttachmentDriver(database, loop, env);
        this.logUploads = new LogUploads(runner, env, attachments, host::logArchive);
        this.diagnosis = new SyncDiagnosis(database, host::syncState, refusedSubscriptions, isServer, host.remedies());
        this.systemInfo = registerSystemCollections();
    }

    private SystemInfo registerSystemCollections() {
        Machine machine = host.machine();
        SystemInfo info =
                new SystemInfo(database, machine, () -> host.syncState().listening());
        List.of(info, host.logs(), new ReachablePeers(database), new CollectionSizes(database), diagnosis)
                .forEach(database.store()::register);
        new ProcessInfo(database, machine, env.durable()::syncs, runner::memoryBytes, host::syncState).register();
        return info;
    }

    /** Starts the background work. Loop only. */
    public void start() {
        database.assertOnLoop();
        database.indexing().resume();
        database.remoteQueries()
                .setHandler(new RemoteQueryRunner(runner, host::procedures, loop, host.observerExecutor()));
        if (!isServer) {
            logUploads.start();
        }
    }

    /** Returns the core, whose methods name the threads that may use them. */
    public Database database() {
        return database;
    }

    public SyncDiagnosis diagnosis() {
        return diagnosis;
    }

    public EngineHost host() {
        return host;
    }

    public Env env() {
        return env;
    }

    public Executor loop() {
        return loop;
    }

    /** Returns the gate through which the host must pass each link that it accepts. */
    public ConnectionGate gate() {
        return gate;
    }

    public StatementRunner runner() {
        return runner;
    }

    public SalvageRetry salvageRetry() {
        return salvageRetry;
    }

    public Observers observers() {
        return observers;
    }

    public AttachmentDriver attachments() {
        return attachments;
    }

    public LogUploads logUploads() {
        return logUploads;
    }

    public Logins logins() {
        return logins;
    }

    public Dialling dialling() {
        return dialling;
    }

    public Mesh mesh() {
        return mesh;
    }

    public Device device() {
        return device;
    }

    /** Reports whether all subscriptions are complete, and then each change. Loop only. */
    public Watched.Registration watchCompletion(Consumer<Boolean> listener) {
        database.sync().status().refresh(); // the last status may be of an earlier subscription or connection
        return completion.watch(listener);
    }

    /** Returns the outcomes of the waits for commits. Each wait follows its own with {@link Watched#watchView}. */
    public Watched<CommitOutcomes> deliveries() {
        return deliveries;
    }

    /** Returns the lifecycle of an application's sync. An SDK calls this once; see {@link SyncLifecycle#server}. */
    public SyncLifecycle newLifecycle(@Nullable ServerAddress server, TransportHost transports) {
        return new SyncLifecycle(database, loop, dialling, logins, device::announceName, server, transports);
    }

    /** Returns the status of an application's login, which every later timer checks. An SDK calls this once. */
    public LoginStatus newLoginStatus(ServerAddress server) {
        LoginStatus status = new LoginStatus(
                logins,
                server,
                env.timers(),
                loop,
                () -> database.parameters().current().isInBackground());
        loop.execute(() -> timerListeners.add(status::read));
        return status;
    }

    public SystemInfo systemInfo() {
        return systemInfo;
    }

    /**
     * Asks remote peers for the documents that a query selects. Any thread.
     *
     * @throws IbidException {@code query/unsupported} for anything but {@code SELECT * FROM c [WHERE condition]}
     */
    public Subscription subscribe(String text, Value.Struct arguments, StatementOptions options, Priority priority) {
        try {
            SubscriptionQuery query = SubscriptionQuery.ofApplication(text, options, arguments);
            Subscription subscription = Subscription.open(database.sync().subscriptions(), loop, query, priority, text);
            refusedSubscriptions.accepted(text);
            return subscription;
        } catch (IbidException refusal) {
            refusedSubscriptions.refused(text, refusal);
            throw refusal;
        }
    }

    /**
     * Handles a failure that a task of the loop has thrown. Unless a read has failed or the heap was full, the state
     * of the loop is unknown, so the database rejects all further writes. Loop only.
     */
    public void onTaskFailed(Throwable cause) {
        database.assertOnLoop();
        if (!database.taskRecovery().recoverFrom(cause)) {
            LOG.error("A broken invariant stops the database {}", database.databaseId(), cause);
            database.writer().makeReadOnly(cause);
        }
    }

    /**
     * Stops the background work. The host then waits for {@link Logins#close}, ends its loop, and closes the
     * {@link #database}. Loop only.
     */
    public void stop() {
        database.assertOnLoop();
        database.indexing().stop();
        database.liveQueries().stop();
        attachments.stop();
    }

    /** Runs the {@link #timerListeners} before each timer's task. */
    private final class ListenedTimers implements Timers {
        private final Timers timers;

        ListenedTimers(Timers timers) {
            this.timers = timers;
        }

        @Override
        public Timer after(long delayMs, Runnable task) {
            return timers.after(delayMs, () -> {
                timerListeners.forEach(Runnable::run);
                task.run();
            });
        }

        @Override
        public void assertOnLoop() {
            timers.assertOnLoop();
        }
    }
}
