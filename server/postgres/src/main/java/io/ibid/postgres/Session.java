package io.ibid.postgres;

import static io.ibid.postgres.ConnectorThreshold.CONNECTOR_PATIENCE_MS;

import io.ibid.postgres.table.ConnectorSettings;
import io.ibid.postgres.table.Halt;
import io.ibid.postgres.table.Table;
import io.ibid.server.feed.Connector;
import io.ibid.server.http.Fields;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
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
final class Session {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);
    private static final Duration STOP_WAIT = Duration.ofSeconds(3);

    private final ConnectorStore store;
    private final ConnectorSettings settings;
    private final Positions positions;
    private final Ledger ledger;
    private final Runnable requireAllowed;
    private final Activity activity;
    private final Worker pull;
    private final Worker push;
    private final List<Worker> workers;
    private final Worker watch;
    private final FollowedTables followed;
    private final StaleWrites staleWrites;
    private volatile Connector.@Nullable Problem halt;

    /** The last checkpoint of the pull; null until the stream has opened. Guarded by this object's monitor. */
    private @Nullable Checkpoint streamed;

    Session(ConnectorStore store, Runnable requireAllowed, Activity activity) {
        Fields configuration = store.configuration().fields();
        this.store = store;
        this.settings = ConnectorSettings.parse(configuration);
        this.positions = new Positions(configuration.text(PostgresConnectorType.SLOT));
        this.ledger = new Ledger(store, positions.slot());
        this.requireAllowed = requireAllowed;
        this.activity = activity;
        String prefix = "ibid-" + store.database().databaseId() + "-connector-" + settings.name() + "-";
        this.pull = new Worker(this, prefix, "pull", Puller::run);
        this.push = new Worker(this, prefix, "push", Pusher::run);
        this.watch = new Worker(this, prefix, "watch", FollowedTables::watch);
        this.followed = new FollowedTables(settings, store.configuration());
        this.staleWrites = new StaleWrites(store.configuration());
        this.workers = List.of(pull, push, watch, new Worker(this, prefix, "monitor", SlotMonitor::run));
    }

    ConnectorStore store() {
        return store;
    }

    ConnectorFeed feed() {
        return store.feed();
    }

    ConnectorSettings settings() {
        return settings;
    }

    Positions positions() {
        return positions;
    }

    Ledger ledger() {
        return ledger;
    }

    String slot() {
        return positions.slot();
    }

    Activity activity() {
        return activity;
    }

    /** Throws if the operator has barred PostgreSQL's host, which may happen at any time. */
    void requireAllowed() {
        requireAllowed.run();
    }

    Connection connect() throws SQLException {
        requireAllowed();
        return settings.connect();
    }

    /** Only the push may use the result. */
    StaleWrites staleWrites() {
        return staleWrites;
    }

    FollowedTables followed() {
        return followed;
    }

    /** Returns the tables that are not paused, by collection, as the catalog last showed them. */
    Map<String, Table> tables() {
        return followed.current();
    }

    /** Returns the collections whose writes must wait without a limit. {@link #tables} lacks them, as it does the missing ones. */
    Set<String> pausedCollections() {
        return pauses().keySet();
    }

    /** Returns why each of the {@link #pausedCollections} is paused. */
    Map<String, Connector.Problem> pauses() {
        return followed.pauses();
    }

    /** Reads what has changed in the catalog, and returns the {@link #tables}. */
    Map<String, Table> reloadTables(Connection sql) throws SQLException {
        return followed.reload(sql);
    }

    // ---- from the pull to the push

    synchronized void onStreaming(Checkpoint stored) {
        streamed = stored;
        notifyAll();
    }

    /** Ends the push's transaction, and keeps it from beginning another until the stream has opened again. */
    void suspendPush() {
        synchronized (this) {
            streamed = null;
        }
        push.abortConnections();
    }

    void restartPull() {
        pull.abortConnections();
    }

    synchronized boolean isStreaming() {
        return streamed != null && !isHalted();
    }

    /** Waits until the copy is complete and the slot is checked, and returns the newest checkpoint. */
    synchronized Checkpoint awaitStreaming() throws InterruptedException {
        while (streamed == null) {
            wait();
        }
        return streamed;
    }

    synchronized void awaitConfirmed(long sequence) throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CONNECTOR_PATIENCE_MS.value());
        while (awaitStreaming().confirmed().sequence() < sequence) {
            long leftNs = deadlineNs - System.nanoTime();
            if (leftNs <= 0) {
                throw Fields.invalid(
                        "PostgreSQL has not sent the last push back: the pull is far behind, or the publication "
                                + settings.publication() + " lacks ibid.positions");
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
        }
    }

    // ---- start, halt and stop

    void start() {
        workers.forEach(Worker::start);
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
        pull.requestStop();
        push.requestStop();
        watch.requestStop();
    }

    boolean isHalted() {
        return halt != null;
    }

    void stop() {
        workers.forEach(Worker::requestStop);
        long deadlineNs = System.nanoTime() + STOP_WAIT.toNanos();
        try {
            for (Worker worker : workers) {
                worker.awaitEnd(deadlineNs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    Connector.Progress progress() {
        Checkpoint stored = store.checkpoint().find();
        long rejections = stored == null ? 0 : stored.rejections();
        Connector.Problem halted = halt;
        Connector.Problem failure = workers.stream()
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
