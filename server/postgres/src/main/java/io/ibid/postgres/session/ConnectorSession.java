package io.ibid.postgres.session;

import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.store.ConnectorStore;
import io.ibid.postgres.store.StoredConfiguration;
import io.ibid.postgres.table.ConnectorSettings;
import io.ibid.postgres.table.Halt;
import io.ibid.postgres.table.SynchronousStandbys;
import io.ibid.postgres.table.Table;
import io.ibid.server.feed.Connector;
import io.ibid.server.http.Fields;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connector from its start to its stop: its workers, and the state that they share. Thread-safe. */
public final class ConnectorSession {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectorSession.class);
    private static final Duration STOP_WAIT = Duration.ofSeconds(3);

    private final ConnectorStore store;
    private final ConnectorSettings settings;
    private final Positions positions;
    private final PushLedger ledger;
    private final Runnable requireAllowed;
    private final Activity activity;
    private final TaskScheduler scheduler;
    private final Map<ConnectorTask.Kind, Worker> workers = new EnumMap<>(ConnectorTask.Kind.class);
    private final FollowedTables followed;

    private volatile Connector.@Nullable Problem halt;

    /** The last checkpoint of the pull; null until the stream has opened. Guarded by this object's monitor. */
    private @Nullable ConnectorCheckpoint streamed;

    public ConnectorSession(
            ConnectorStore store,
            Runnable requireAllowed,
            Activity activity,
            TaskScheduler scheduler,
            Map<ConnectorTask.Kind, ConnectorTask.Factory> tasks) {
        Fields configuration = store.configuration().fields();
        this.store = store;
        this.settings = ConnectorSettings.parse(configuration);
        this.positions = new Positions(configuration.text(StoredConfiguration.SLOT));
        this.ledger = new PushLedger(store, positions.slot());
        this.requireAllowed = requireAllowed;
        this.activity = activity;
        String prefix = "ibid-" + store.database().databaseId() + "-connector-" + settings.name() + "-";
        this.scheduler = scheduler;
        this.followed = new FollowedTables(settings, store.configuration());
        tasks.forEach((kind, factory) -> workers.put(kind, new Worker(this, prefix, kind, factory)));
    }

    public Worker worker(ConnectorTask.Kind kind) {
        return Objects.requireNonNull(workers.get(kind));
    }

    public TaskScheduler scheduler() {
        return scheduler;
    }

    public ConnectorStore store() {
        return store;
    }

    public ConnectorFeed feed() {
        return store.feed();
    }

    public ConnectorSettings settings() {
        return settings;
    }

    public Positions positions() {
        return positions;
    }

    public PushLedger ledger() {
        return ledger;
    }

    public String slot() {
        return positions.slot();
    }

    public Activity activity() {
        return activity;
    }

    /** Throws if the operator has barred PostgreSQL's host, which may happen at any time. */
    public void requireAllowed() {
        requireAllowed.run();
    }

    public Connection connect() throws SQLException {
        requireAllowed();
        return settings.connect();
    }

    /** Throws while PostgreSQL would wait for the stream at each commit. The setting may change at any time. */
    public void requireAsynchronous(Connection sql) throws SQLException {
        if (SynchronousStandbys.includeConnector(sql)) {
            throw new StreamOutage(
                    SynchronousStandbys.CAUSE, "The stream stays closed until you " + SynchronousStandbys.REMEDY + ".");
        }
    }

    public FollowedTables followed() {
        return followed;
    }

    /** Returns the tables that are not paused, by collection, as the catalog last showed them. */
    public Map<String, Table> tables() {
        return followed.current();
    }

    /** Returns the collections whose writes must wait without a limit. {@link #tables} lacks them, as it does the missing ones. */
    public Set<String> pausedCollections() {
        return pauses().keySet();
    }

    /** Returns why each of the {@link #pausedCollections} is paused. */
    Map<String, Connector.Problem> pauses() {
        return followed.pauses();
    }

    /** Reads what has changed in the catalog, and returns the {@link #tables}. */
    public Map<String, Table> reloadTables(Connection sql) throws SQLException {
        return followed.reload(sql);
    }

    // ---- from the pull to the push

    public synchronized void onStreaming(ConnectorCheckpoint stored) {
        streamed = stored;
        notifyAll();
    }

    /** Ends the push's transaction, and keeps it from beginning another until the stream has opened again. */
    public void suspendPush() {
        synchronized (this) {
            streamed = null;
        }
        worker(ConnectorTask.Kind.PUSH).abortConnections();
    }

    void restartPull() {
        worker(ConnectorTask.Kind.PULL).abortConnections();
    }

    public synchronized boolean isStreaming() {
        return streamed != null && !isHalted();
    }

    /** Waits until the copy is complete and the slot is checked, and returns the newest checkpoint. */
    public synchronized ConnectorCheckpoint awaitStreaming() throws InterruptedException {
        while (streamed == null) {
            wait();
        }
        return streamed;
    }

    /** Waits until the pull has confirmed a push, or until the time has passed. */
    public synchronized void awaitConfirmed(long sequence, long timeoutMs) throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (awaitStreaming().confirmed().sequence() < sequence && deadlineNs - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
        }
    }

    // ---- start, halt and stop

    void startThreads() {
        workers.values().forEach(Worker::start);
    }

    /** Stops pushing and pulling until a resync. The cause is not stored, since a restart finds it again. */
    synchronized void halt(Halt cause) {
        if (isHalted()) {
            return;
        }
        String remedy = (cause.remedy().isEmpty() ? "Run" : "First " + cause.remedy() + ". Then run")
                + " `ibid connectors resync " + settings.name() + " --keep postgres` or `--keep ibid`."
                + " PostgreSQL keeps its log for the slot until then, or until the connector is deleted.";
        String error = String.valueOf(cause.getMessage());
        halt = new Connector.Problem(error, remedy, Instant.now());
        LOG.error("Halting {}: {}. {}", this, error, remedy);
        worker(ConnectorTask.Kind.PULL).requestStop();
        worker(ConnectorTask.Kind.PUSH).requestStop();
        worker(ConnectorTask.Kind.WATCH).requestStop();
    }

    boolean isHalted() {
        return halt != null;
    }

    public void stop() {
        workers.values().forEach(Worker::requestStop);
        long deadlineNs = System.nanoTime() + STOP_WAIT.toNanos();
        try {
            for (Worker worker : workers.values()) {
                worker.awaitEnd(deadlineNs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public Connector.Progress progress() {
        ConnectorCheckpoint stored = store.checkpoint().find();
        long rejections = stored == null ? 0 : stored.rejections();
        Connector.Problem halted = halt;
        Connector.Problem failure = workers.values().stream()
                .map(Worker::problem)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        // The rereads come first: a table that pauses gets one before its pause is shown, and keeps it afterwards.
        Set<String> unread =
                new HashSet<>(store.configuration().tables().rereads().keySet());
        Map<String, Connector.Problem> pauses = new TreeMap<>(pauses());
        Map<String, String> missing = followed.missing();
        unread.removeAll(pauses.keySet());
        unread.removeAll(missing.keySet());
        List<String> names = missing.values().stream().sorted().toList();
        if (halted != null) {
            return activity.progress(Connector.State.HALTED, halted, rejections, names);
        }
        if (failure != null) {
            return activity.progress(Connector.State.FAILING, failure, rejections, names);
        }
        if (stored == null || stored.copy() != null || !unread.isEmpty()) {
            return activity.progress(Connector.State.COPYING, null, rejections, names);
        }
        return pauses.isEmpty()
                ? activity.progress(Connector.State.STREAMING, null, rejections, names)
                : activity.progress(Connector.State.PAUSED, combined(pauses.values()), rejections, names);
    }

    private static Connector.Problem combined(Collection<Connector.Problem> problems) {
        return new Connector.Problem(
                problems.stream().map(Connector.Problem::error).collect(Collectors.joining("; ")),
                problems.stream().map(Connector.Problem::remedy).distinct().collect(Collectors.joining(" ")),
                Collections.min(problems.stream().map(Connector.Problem::since).toList()));
    }

    @Override
    public String toString() {
        return "the connector " + settings.name() + " of database "
                + store.database().databaseId();
    }
}
