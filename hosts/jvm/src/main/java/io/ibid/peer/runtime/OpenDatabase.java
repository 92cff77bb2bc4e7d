package io.ibid.peer.runtime;

import static io.ibid.runtime.threshold.SdkThreshold.CLOSE_DRAIN_MS;
import static io.ibid.runtime.threshold.SdkThreshold.CLOSE_WORKERS_MS;

import io.ibid.core.auth.Revocation;
import io.ibid.core.database.Database;
import io.ibid.core.env.Clock;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Randomness;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.execution.Settings;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.refusal.RefusedWork;
import io.ibid.core.revocation.Revocations;
import io.ibid.core.salvage.SalvagingStorage;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.value.Value;
import io.ibid.peer.discovery.mdns.MdnsDiscovery;
import io.ibid.peer.disk.FreeSpace;
import io.ibid.peer.platform.MainThread;
import io.ibid.peer.runtime.attachment.AttachmentStore;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.backup.BackupSources;
import io.ibid.peer.runtime.feed.FeedStore;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.ReserveFile;
import io.ibid.peer.runtime.remote.RemoteQueryClient;
import io.ibid.peer.runtime.statement.Administration;
import io.ibid.peer.runtime.statement.BlockingLocalState;
import io.ibid.peer.runtime.statement.Committed;
import io.ibid.peer.runtime.statement.LocalWriter;
import io.ibid.peer.runtime.statement.Statements;
import io.ibid.peer.runtime.statement.StoredSettings;
import io.ibid.peer.runtime.statement.WriteDelegate;
import io.ibid.peer.runtime.support.SupportBundles;
import io.ibid.peer.runtime.sync.LanSetup;
import io.ibid.peer.runtime.sync.SyncControl;
import io.ibid.peer.runtime.thread.CommitWatch;
import io.ibid.peer.runtime.thread.DatabaseThreads;
import io.ibid.peer.runtime.thread.InFlight;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.peer.runtime.thread.SecureRandomness;
import io.ibid.peer.runtime.thread.SystemClock;
import io.ibid.peer.transport.Transport;
import io.ibid.runtime.Engine;
import io.ibid.runtime.diagnosis.DeviceWorkCollection;
import io.ibid.runtime.diagnosis.RefusedWorkCheck;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.observer.Observer;
import io.ibid.runtime.remote.ReachablePeers;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.TransactionOptions;
import io.ibid.runtime.statement.TransactionScope;
import io.ibid.runtime.sync.Mesh;
import io.ibid.runtime.sync.Subscription;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One open database of this process, as the Java SDK, the HTTP server and the commands see it. This class runs an
 * {@link Engine} on a {@link JvmHost}, adds the parts that only the JVM has, and closes them all in order.
 *
 * <p>Calls block the calling thread, and may come from any thread but the loop's.
 */
public final class OpenDatabase implements AutoCloseable {

    private final DatabaseOptions options;
    private final DatabaseDirectory directory;
    private final DatabaseThreads threads;
    private final Loop loop;
    private final Transport transport;
    private final Engine engine;
    private final Database database;
    private final Settings settings;
    private final Statements statements;

    private final SyncControl sync;

    private final AttachmentStore attachments;
    private final BlockingLocalState localState;
    private final FeedStore feeds;
    private final DiskQuotaControl diskQuota;
    private final BackupSources backups;

    private final SupportBundles supportBundles;
    private final RemoteQueryClient remoteQueries;
    private final ClusterControl cluster;
    private final InFlight calls = new InFlight();
    private final CommitWatch commits = new CommitWatch(this::publishedCommit);

    /**
     * Opens or creates a database.
     *
     * @throws IbidException {@code store/persistence-directory-locked}, {@code store/format}, {@code store/corrupt} or
     *     {@code store/backend}, naming the directory
     */
    public static OpenDatabase open(DatabaseOptions options) {
        return open(options, new SystemClock(), new SecureRandomness());
    }

    /** As {@link #open(DatabaseOptions)}, for a seeded model. Several threads use the clock and the randomness. */
    public static OpenDatabase open(DatabaseOptions options, Clock clock, Randomness randomness) {
        return open(options, new DatabaseDirectory(options), clock, randomness);
    }

    /** As {@link #open}, for a device without an operator: it salvages a damaged store, now and while it runs. */
    public static OpenDatabase openDevice(DatabaseOptions options) {
        return open(
                options,
                new DatabaseDirectory(options, DatabaseDirectory.OnDamage.SALVAGE),
                new SystemClock(),
                new SecureRandomness());
    }

    private static OpenDatabase open(
            DatabaseOptions options, DatabaseDirectory directory, Clock clock, Randomness randomness) {
        try {
            SalvagingStorage salvaging = directory.salvaging();
            Supplier<OpenDatabase> opening = () -> new OpenDatabase(options, directory, clock, randomness);
            OpenDatabase opened =
                    salvaging == null ? opening.get() : salvaging.openSalvaged(directory.durable(), opening);
            if (salvaging != null) {
                opened.database.salvageWith(salvaging);
            }
            opened.loop.endOpening();
            return opened;
        } catch (Throwable e) {
            directory.close();
            throw e;
        }
    }

    /** The calling thread owns the loop when this returns, and must call {@link Loop#endOpening}. */
    private OpenDatabase(DatabaseOptions options, DatabaseDirectory directory, Clock clock, Randomness randomness) {
        this.options = options;
        this.directory = directory;
        this.threads = DatabaseThreads.of("ibid-" + options.databaseId(), options.workers(), this::onTaskFailed);
        this.loop = threads.loop();
        loop.beginOpening();
        Database opened = null;
        try {
            this.transport = new Transport(
                    loop,
                    loop::runSoonWhileOpen,
                    directory.deviceKey()::pair,
                    directory.deviceKey().peerKey(),
                    options.sharedKey());
            this.engine = new Engine(new JvmHost(options, directory, threads, transport, clock, randomness, this));
            this.database = engine.database();
            opened = database;
            transport.useLogins(engine.logins());
            keepReserve();
            if (options.server()) {
                StoredSettings.load(options.databaseId(), database.parameters(), database.localState());
                database.parametersChanged();
                watchStuckWork();
            } else {
                threads.timers().followPowerProfile(() -> parameters().isInBackground());
            }
            DeviceLogs logs = new DeviceLogs(this, engine, options.server());
            this.sync = new SyncControl(
                    database,
                    loop,
                    threads.timers(),
                    transport,
                    engine.dialling(),
                    engine.gate(),
                    () -> lanSetup(options, directory),
                    this::closedError,
                    logs::start);

            this.localState =
                    new BlockingLocalState(database.localState(), loop, calls, this::closedError, this::refuseNesting);
            this.settings =
                    options.server() ? new StoredSettings(database.parameters(), localState) : database.parameters();
            this.feeds = new FeedStore(database, loop, calls, this::closedError);
            this.statements = new Statements(
                    engine,
                    loop,
                    new LocalWriter(database, loop, threads.syncs()),
                    new Administration(engine, settings, sync, feeds),
                    calls,
                    this::closedError);
            this.attachments = new AttachmentStore(engine, calls, this::closedError, statements::refuseNesting);
            this.diskQuota = new DiskQuotaControl(database.writer().quota(), directory, attachments);
            this.backups = new BackupSources(database, directory, loop, calls, this::closedError);
            this.supportBundles = new SupportBundles(
                    database,
                    options,
                    statements,
                    attachments,
                    directory.deviceKey().peerKey());
            this.remoteQueries = new RemoteQueryClient(database, loop, statements, options.server());
            database.secureTunnelsWith(transport.tunnelSecurity());

            database.store().register(supportBundles);
            if (options.server()) {
                database.store().register(sync.upstream());
                engine.diagnosis().setCellCheck(sync.upstream()::findings);
            }

            database.listen(commit -> commits.published(commit.id()));
            this.cluster = new ClusterControl(options.leadership());

            loop.execute(engine::start);
            if (options.server()) {
                attachments.fetchAutomatically();
            }
        } catch (Throwable e) {
            // No task has run, so the transport has neither a socket nor a login to save.
            loop.abandonOpening();
            threads.close();
            if (opened != null) {
                opened.close();
            }
            throw e;
        }
    }

    private static LanSetup lanSetup(DatabaseOptions options, DatabaseDirectory directory) {
        return new LanSetup(
                PeerKey.parse(directory.deviceKey().peerKey()),
                options.databaseId(),
                options.sharedKey(),
                directory.path().resolve("ditto_system_info/neighbours.json"),
                directory.cipher(),
                MdnsDiscovery::start);
    }

    /** Keeps the reserve file filled. A server uses its reserve only for its next opening. */
    private void keepReserve() {
        ReserveFile file = directory.reserve();
        if (file != null) {
            file.refill();
        }
        if (!options.server()) {
            database.writer()
                    .reserve()
                    .watch(
                            file == null ? () -> FreeSpace.of(directory.path()) : file::refill,
                            directory.durable()::sizeBytes,
                            file == null ? () -> {} : file::release);
        }
    }

    SupportBundles supportBundles() {
        return supportBundles;
    }

    void enterCall() {
        calls.enter(this::closedError);
    }

    void exitCall() {
        calls.exit();
    }

    /** The engine does not refer to these parts of a server, so that browsers need not load them. */
    private void watchStuckWork() {
        DeviceWorkCollection deviceWork = new DeviceWorkCollection(database);
        database.store().register(deviceWork);
        engine.diagnosis().addServerCheck(deviceWork::findings);
        RefusedWork.installIn(database);
        engine.diagnosis().addServerCheck(() -> RefusedWorkCheck.findings(database));
    }

    /** Returns the engine. Most of its parts are confined to the loop. */
    public Engine engine() {
        return engine;
    }

    /** Returns the clock from which the store takes the times of its writes. */
    public Clock clock() {
        return engine.env().clock();
    }

    /** Returns the loop, for a caller that wants to borrow it. */
    public Loop loop() {
        return loop;
    }

    /** Bounds the threads of the observers, each of which holds a result. No listener may then block. */
    public void limitObserverThreads(int count) {
        threads.observers().limit(count);
    }

    /** Returns the options with which this database was opened. */
    public DatabaseOptions options() {
        return options;
    }

    public String databaseId() {
        return options.databaseId();
    }

    /**
     * Runs one statement. A mutation is durable and published when this returns; the rows of a SELECT stream from the
     * newest published snapshot until the execution is closed.
     */
    public Execution execute(String text, Value.Struct arguments, ExecuteOptions how) {
        return statements.execute(text, arguments, how);
    }

    /** As {@link #execute(String, Value.Struct, ExecuteOptions)}, but only the delegate's threads run a mutation. */
    public Execution executeThrough(WriteDelegate delegate, String text, Value.Struct arguments, ExecuteOptions how) {
        return statements.execute(text, arguments, how, delegate);
    }

    /**
     * Runs one statement and reads its result. If that finds damage, the statement runs again after the device's
     * salvage.
     */
    public <T> T execute(String text, Value.Struct arguments, ExecuteOptions how, Function<Execution, T> reader) {
        return statements.repeatAfterSalvage(() -> {
            try (Execution execution = execute(text, arguments, how)) {
                return reader.apply(execution);
            }
        });
    }

    /** As {@link #execute}, without waiting for the disk; see {@link Statements#begin}. */
    public void begin(
            String text,
            Value.Struct arguments,
            ExecuteOptions how,
            BiConsumer<? super @Nullable Execution, ? super @Nullable Throwable> ended) {
        statements.begin(text, arguments, how, ended);
    }

    /** Runs a read-write transaction, see {@link #transaction(TransactionOptions, Function)}. */
    public <T> Committed<T> transaction(Function<TransactionScope, T> callback) {
        return transaction(TransactionOptions.STANDARD, callback);
    }

    /**
     * Runs a transaction. A read-write transaction holds the write lock: other writers wait in order of arrival, and
     * its statements become durable and visible together, or not at all when the callback throws. Read-only
     * transactions run concurrently, on the newest published snapshot.
     *
     * @return the callback's value, and the transaction's commit, or the newest commit if nothing changed
     * @throws IbidException {@code query/execution} at once, when the calling thread is in the callback of a read-write
     *     transaction
     */
    public <T> Committed<T> transaction(TransactionOptions how, Function<TransactionScope, T> callback) {
        return statements.transaction(how, callback);
    }

    /**
     * Writes a change that no statement can express, such as an undo. No permissions apply.
     *
     * @param who names the writer in the log
     * @return the commit, which is durable, or the newest one if nothing changed
     */
    public long write(String who, Decision decision) {
        return statements.writeChange(who, decision);
    }

    /** Returns the newest published state. The caller closes it before the database closes. */
    public Published published() {
        return database.published();
    }

    /**
     * Reads the newest published state, and keeps the database open meanwhile.
     *
     * @throws IbidException {@code store/closed} if it is closed already
     */
    public <T> T read(Function<Published, T> reader) {
        enterCall();
        try (Published newest = database.published()) {
            return reader.apply(newest);
        } finally {
            exitCall();
        }
    }

    /** Returns the storage for temporary data. It is encrypted if the database is, and empty after each opening. */
    public Storage scratch() {
        return directory.scratch();
    }

    /**
     * Returns whether the calling thread works for the callback of a read-write transaction. Its calls that need the
     * write lock are rejected.
     */
    public boolean isPartOfTransaction() {
        return statements.isPartOfTransaction();
    }

    /** Runs, on the calling thread, a task that the callback of a read-write transaction waits for. */
    public <T> T asPartOfTransaction(Callable<T> part) throws Exception {
        return statements.asPartOfTransaction(part);
    }

    /** Calls the listener with the current result soon, and with the newest one after each commit that changes it. */
    public Observer observe(String text, Value.Struct arguments, ExecuteOptions how, Consumer<Execution> listener) {
        return observe(text, arguments, how, (result, next) -> {
            listener.accept(result);
            next.run();
        });
    }

    /** Observes with backpressure: each result after the first waits until the listener asks for it. */
    public Observer observe(String text, Value.Struct arguments, ExecuteOptions how, Observer.Listener listener) {
        checkOpen();
        LiveSelect select = engine.runner().prepareLive(text, arguments, how);
        if (select.statement().isJoin()) {
            // Rejects a join that no index serves now, while the caller can still see the error.
            MainThread.runOff(
                    () -> statements.read(select.statement(), arguments, how).close());
        }
        return engine.observers().start(select, how, listener);
    }

    /**
     * Asks remote peers for the documents that a query selects, from the next contact on.
     *
     * @throws IbidException {@code query/unsupported} for anything but {@code SELECT * FROM c [WHERE condition]}
     */
    public Subscription subscribe(String text, Value.Struct arguments) {
        return subscribe(text, arguments, Priority.NORMAL);
    }

    /** As {@link #subscribe(String, Value.Struct)}, but with this priority. */
    public Subscription subscribe(String text, Value.Struct arguments, Priority priority) {
        checkOpen();
        return engine.subscribe(text, arguments, database.settings().options(), priority);
    }

    /**
     * As {@link #subscribe(String, Value.Struct)}, but binds the query with these options instead of the system
     * parameters.
     */
    public Subscription subscribe(String text, Value.Struct arguments, StatementOptions how) {
        checkOpen();
        return engine.subscribe(text, arguments, how, Priority.NORMAL);
    }

    /** Returns the control that starts and stops sync, and manages ports, addresses and logins. */
    public SyncControl sync() {
        return sync;
    }

    /** Returns the mesh, which has the presence graph and this device's description of itself. */
    public Mesh mesh() {
        return engine.mesh();
    }

    /**
     * Returns the values that concurrent writes have left in one field, the winner first. The list is empty if the
     * field has no value.
     */
    public List<Value> siblings(DocumentKey document, io.ibid.core.value.Path field) {
        return statements.siblings(document, field);
    }

    /** Returns the client for remote queries to the devices that this peer can reach. */
    public RemoteQueryClient remoteQueries() {
        return remoteQueries;
    }

    public ReachablePeers reachablePeers() {
        return new ReachablePeers(database);
    }

    /** Returns the store of the attachments' blobs. */
    public AttachmentStore attachments() {
        return attachments;
    }

    /**
     * Returns the state that this node keeps besides documents, such as API keys. That state is durable, is included in
     * backups, and is never synced.
     */
    public BlockingLocalState localState() {
        return localState;
    }

    /** Returns the definitions and outboxes of change feeds. A server delivers their events. */
    public FeedStore feeds() {
        return feeds;
    }

    /**
     * Returns the revocations. Callers may use only the methods that allow any thread; {@link #revoke} adds a
     * revocation.
     */
    public Revocations revocations() {
        return database.revocations();
    }

    /**
     * Adds a revocation that this server has signed, ends the sessions that it covers, and returns once it is durable.
     */
    public void revoke(Revocation revocation) {
        localState.awaitDurable(done -> database.revocations().add(revocation, done));
    }

    /** Returns a snapshot of the database for a backup. The caller closes it. */
    public BackupSource backupSource() {
        return backups.open();
    }

    /**
     * Empties {@code recent_errors} in {@code system:system_info}. Those errors belong to the whole process, and may
     * concern its other databases.
     */
    public void hideRecentErrors() {
        engine.systemInfo().hideRecentErrors();
    }

    /** Returns the system parameters that are in force. */
    public ParameterValues parameters() {
        return database.parameters().current();
    }

    /** Returns the P-256 key pair of this device. */
    public KeyPair deviceKeys() {
        return directory.deviceKey().pair();
    }

    /** Returns the key by which remote peers know this device. */
    public String peerKey() {
        return directory.deviceKey().peerKey();
    }

    /**
     * Waits until a commit is published here, and returns false on a timeout.
     *
     * @throws IbidException {@code query/execution} when the thread is interrupted, {@code store/closed} when the
     *     database is closed
     */
    public boolean awaitCommit(long commitId, long timeoutMs) {
        return commits.await(commitId, timeoutMs);
    }

    /** Returns the newest commit that is durable and visible. */
    public long publishedCommit() {
        try (Published snapshot = database.published()) {
            return snapshot.commitId();
        }
    }

    /** Returns the database's own directory, which is a temporary one if the database is in memory. */
    public Path directory() {
        return directory.path();
    }

    /** Returns the cipher that seals every file in the {@link #directory}. */
    public DataCipher cipher() {
        return directory.cipher();
    }

    /** Returns the number of fsyncs since the database was opened. */
    public long syncs() {
        return directory.durable().syncs();
    }

    /** @throws IbidException {@code store/closed} */
    public DatabaseStatistics statistics() {
        checkOpen();
        return DatabaseStatistics.of(database, syncs());
    }

    /** Returns whether the database rejects all writes until it is opened again, because its storage has failed. */
    public boolean isReadOnly() {
        database.writer().verifyFiles();
        return database.writer().isReadOnly();
    }

    public DiskQuotaControl diskQuota() {
        return diskQuota;
    }

    /** Returns whether a write waits for the write lock. Does not block. */
    public boolean isWriteLockContended() {
        return database.writer().isContended();
    }

    /** Returns the number of tasks that wait for the loop. Does not block. */
    public int loopBacklog() {
        return loop.backlog();
    }

    /** Returns the control through which a cluster restricts this database, and checks its leadership. */
    public ClusterControl cluster() {
        return cluster;
    }

    public boolean isClosed() {
        return calls.isClosed();
    }

    /**
     * Finishes the running statements, stops sync and observers, flushes the store, and unlocks the folder. Idempotent.
     */
    @Override
    public void close() {
        close(CLOSE_DRAIN_MS.value());
    }

    /** Closes the database. Statements that still run after {@code waitMs} fail with {@code store/closed}. */
    public void close(long waitMs) {
        // First fails the calls that wait for an index build or an object store, so that the drain does not wait for
        // them.
        threads.transfers().close();
        loop.execute(database.indexing()::stop);
        if (calls.close(waitMs)) {
            sync.close();
            CompletableFuture.runAsync(engine::stop, loop).join();
            backups.close();
            attachments.close();
            transport.close();
            threads.close();
            stopWriter();
            database.close();
            commits.close();
            directory.close();
        }
    }

    /**
     * A long write may have outlasted the drain, and must leave the store before that is closed and its folder
     * unlocked.
     */
    private void stopWriter() {
        database.writer().stop();
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_WORKERS_MS.value());
        while (database.writer().isWriting() && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private void onTaskFailed(Throwable cause) {
        engine.onTaskFailed(cause);
    }

    private void refuseNesting() {
        statements.refuseNesting();
    }

    private void checkOpen() {
        if (calls.isClosed()) {
            throw closedError();
        }
    }

    private IbidException closedError() {
        return new IbidException(ErrorCode.STORE_CLOSED, "The database " + options.databaseId() + " is closed");
    }
}
