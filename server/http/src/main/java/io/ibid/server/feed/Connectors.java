package io.ibid.server.feed;

import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.backup.RestoreHold;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connectors of one database. Each has a feed in the store, which {@link Feeds} leaves alone. Errors of a request
 * are {@code validation/invalid} with the cause alone, and an unknown name is a rejection with 404. Thread-safe.
 */
public final class Connectors implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Connectors.class);

    /** No other feed has a colon in its name. */
    static final String PREFIX = "connector:";

    /** A connector keeps 8 bytes of memory for each pending event, which limits its retention. */
    private static final long RETENTION_BYTES_MAX = 16L << 30;

    /** How long the closing of a dropped database waits for PostgreSQL. */
    private static final Duration RELEASE_WAIT = Duration.ofSeconds(3);

    private static final Duration CONFIRMATION_WAIT = Duration.ofSeconds(2);
    private static final Duration CONFIRMATION_POLL = Duration.ofMillis(20);

    private record Running(String name, int feed, ConnectorType type, Connector connector) {}

    private interface Change<T> {
        T run() throws InterruptedException;
    }

    private interface Write {
        void run() throws InterruptedException;
    }

    private final OpenDatabase database;
    private final RestoreHold hold;
    private final Supplier<FeedHosts> allowedHosts;
    private final Supplier<@Nullable ConnectorType> types;
    private final Predicate<String> isKeyRevoked;
    private final NavigableMap<String, Running> byName = new ConcurrentSkipListMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** Held during a change, which may wait long for PostgreSQL or for the write lock. */
    private final ReentrantLock changes = new ReentrantLock();

    /** Held while connectors start and stop. It guards {@link #isClosed}. */
    private final ReentrantLock threads = new ReentrantLock();

    private boolean isClosed;

    public Connectors(OpenDatabase database, Supplier<FeedHosts> allowedHosts) {
        this(database, allowedHosts, ConnectorType::load);
    }

    /** Opens the connectors of a database that has no API keys. */
    public Connectors(
            OpenDatabase database, Supplier<FeedHosts> allowedHosts, Supplier<@Nullable ConnectorType> types) {
        this(database, allowedHosts, types, key -> false);
    }

    /**
     * @param types gives null if this program lacks the connector's module
     * @param isKeyRevoked tests the hash of an API key
     */
    public Connectors(
            OpenDatabase database,
            Supplier<FeedHosts> allowedHosts,
            Supplier<@Nullable ConnectorType> types,
            Predicate<String> isKeyRevoked) {
        this.isKeyRevoked = isKeyRevoked;
        this.types = types;
        this.database = database;
        this.hold = new RestoreHold(database);
        this.allowedHosts = allowedHosts;
        database.feeds().feeds().definitions().forEach((feed, definition) -> {
            if (definition.source().isOfConnector()) {
                resume(feed, definition.name().substring(PREFIX.length()));
            }
        });
    }

    private void resume(int feed, String name) {
        ConnectorType type = types.get();
        if (type == null) {
            LOG.error(
                    "The connector {} of database {} cannot run, because this program lacks ibid-postgres;"
                            + " PostgreSQL keeps its log for the connector's slot meanwhile",
                    name,
                    database.databaseId());
        } else {
            start(open(name, feed, type));
        }
    }

    private Running open(String name, int feed, ConnectorType type) {
        Runnable requireAllowed = () -> {
            Value.Struct configuration = definition(name, feed).sink();
            requireAllowed(type, configuration);
            if (configuration.get(SinkSecrets.SET_BY_KEY) instanceof Value.Text(String key) && isKeyRevoked.test(key)) {
                throw Fields.invalid("the connector is paused, because the API key that set its address was revoked;"
                        + " check the address, and set it again with `ibid connectors update " + name + " --postgres`");
            }
        };
        return new Running(name, feed, type, type.open(database, feed, requireAllowed));
    }

    private void requireAllowed(ConnectorType type, Value.Struct configuration) {
        hold.requireDestinationsReleased();
        SinkSecrets.requireComplete(configuration, Value.Struct.EMPTY);
        FeedHosts allowed = allowedHosts.get();
        String objection = allowed.allowsAll() ? null : allowed.objection(type.hosts(new Fields(configuration)));
        if (objection != null) {
            throw Fields.invalid(objection);
        }
    }

    /** Calls the listener after each creation and deletion. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    public List<ConnectorStatus> list() {
        return byName.values().stream().map(this::status).toList();
    }

    /** Returns the name and the address of each connector, without secrets. */
    public List<Value> destinations() {
        return list().stream()
                .<Value>map(connector -> Value.Struct.EMPTY
                        .with("name", Value.of(connector.name()))
                        .with(
                                "destination",
                                Value.Struct.EMPTY.with(
                                        "postgres", connector.settings().get("postgres"))))
                .toList();
    }

    /** Starts each connector again, which ends its backoff. */
    public void retryNow() throws InterruptedException {
        change(() -> {
            for (Running running : byName.values()) {
                stop(running);
                start(running);
            }
            return true;
        });
    }

    public ConnectorStatus show(String name) {
        return status(get(name));
    }

    public UnappliedWrites unapplied(String name) {
        return get(name).connector.unapplied();
    }

    /** Returns each connector's part in a new undo. */
    public List<ConnectorUndo> beginUndo() {
        return byName.values().stream()
                .map(running -> running.connector.beginUndo())
                .toList();
    }

    /** Contacts PostgreSQL, and returns what may go wrong with a connector that was just created. */
    List<String> warnings(String name) {
        Running running = get(name);
        return running.type.warnings(new Fields(definition(name, running.feed).sink()));
    }

    /** Creates a connector that belongs to no API key. */
    public ConnectorStatus create(Value.Struct request, Role role) throws InterruptedException {
        return create(request, role, Value.MISSING);
    }

    /**
     * Checks the request against PostgreSQL, stores the connector, and starts its first copy.
     *
     * @param key the caller's {@link SinkSecrets#keyOf key}, whose revocation pauses the connector
     */
    ConnectorStatus create(Value.Struct request, Role role, Value key) throws InterruptedException {
        ConnectorType type = types.get();
        if (type == null) {
            throw Fields.invalid("this program lacks the module ibid-postgres");
        }
        Fields fields = new Fields(request);
        Connector.Keep keep = Connector.Keep.of(fields);
        Value.Struct configured = type.configure(new Fields(request.with("keep", Value.MISSING)), role);
        String name = fields.text("name");
        List<String> collections = type.collections(new Fields(configured));
        FeedDefinition definition = new FeedDefinition(
                PREFIX + name,
                new FeedDefinition.Source(collections),
                retentionBytes(request),
                System.currentTimeMillis(),
                SinkSecrets.withOwners(type, configured, Value.Struct.EMPTY, request, role)
                        .with(SinkSecrets.SET_BY_KEY, key));
        allowedHosts.get().requireMayChoose(role);
        requireAllowed(type, configured);
        return change(() -> {
            if (byName.containsKey(name)) {
                throw Failure.conflict("cannot create the connector " + name + ": it exists already")
                        .rejection();
            }
            requireUnused(name, collections);
            Value.Struct checked =
                    type.check(null, new Fields(configured), keep, database).apply(definition.sink());
            Running running = open(name, database.feeds().create(definition.withSink(checked), false), type);
            try {
                if (keep == null) {
                    running.connector.requestFirstCopy();
                } else {
                    running.connector.requestResync(keep);
                }
            } finally {
                start(running);
                listeners.forEach(Runnable::run);
            }
            return status(running);
        });
    }

    private static long retentionBytes(Value.Struct configuration) {
        return new Fields(configuration)
                .number(
                        "retentionBytes",
                        FeedsHandler.RETENTION_BYTES_MIN,
                        RETENTION_BYTES_MAX,
                        FeedsHandler.RETENTION_BYTES_DEFAULT);
    }

    private void requireUnused(String name, List<String> collections) {
        for (Running other : byName.values()) {
            FeedDefinition.Source source = definition(other.name, other.feed).source();
            for (String collection : collections) {
                if (!other.name.equals(name) && source.covers(collection)) {
                    throw Fields.invalid("the collection " + collection + " belongs to the connector " + other.name);
                }
            }
        }
    }

    /** Updates a connector for a caller without an API key. */
    public ConnectorStatus update(String name, Value.Struct request, Role role) throws InterruptedException {
        return update(name, request, role, Value.MISSING);
    }

    /**
     * Changes the address, the credentials, the retention or the tables. Only the tables concerned are read.
     *
     * @param key the caller's {@link SinkSecrets#keyOf key}, to which the connector belongs if the request has an address
     */
    ConnectorStatus update(String name, Value.Struct request, Role role, Value key) throws InterruptedException {
        return change(() -> {
            Running running = get(name);
            // An invalid request must not interrupt the connector.
            Fields changed = new Fields(
                    SinkSecrets.plain(updated(running, request, role, key).sink()));
            requireUnused(name, running.type.collections(changed));
            Fields before =
                    new Fields(SinkSecrets.plain(definition(name, running.feed).sink()));
            UnaryOperator<Value.Struct> recording =
                    running.type.check(before, changed, Connector.Keep.of(new Fields(request)), database);
            return whileStopped(running, () -> {
                FeedDefinition next = updated(running, request, role, key);
                database.feeds().update(running.feed, next.withSink(recording.apply(next.sink())));
            });
        });
    }

    private FeedDefinition updated(Running running, Value.Struct request, Role role, Value key) {
        FeedDefinition before = definition(running.name, running.feed);
        SinkSecrets.requireComplete(before.sink(), request);
        Value.Struct configured = running.type.reconfigure(SinkSecrets.plain(before.sink()), request, database);
        if (!configured.get(ConnectorType.POSTGRES).equals(before.sink().get(ConnectorType.POSTGRES))) {
            allowedHosts.get().requireMayChoose(role);
        }
        requireAllowed(running.type, configured);
        Value owner = new Fields(request).has(ConnectorType.POSTGRES)
                ? key
                : before.sink().get(SinkSecrets.SET_BY_KEY);
        return new FeedDefinition(
                before.name(),
                new FeedDefinition.Source(running.type.collections(new Fields(configured))),
                before.retentionBytes() - retentionBytes(before.sink()) + retentionBytes(configured),
                before.createdMs(),
                SinkSecrets.withOwners(running.type, configured, before.sink(), request, role)
                        .with(SinkSecrets.SET_BY_KEY, owner));
    }

    /** Starts to compare all rows with their documents, under the newest options of the tables. */
    public ConnectorStatus resync(String name, Connector.Keep keep) throws InterruptedException {
        return change(() -> {
            Running running = get(name);
            running.connector.checkResync(keep);
            Value.Struct lostUpdate = running.connector.findLostUpdate();
            return whileStopped(running, () -> {
                if (lostUpdate != null) {
                    database.feeds().update(running.feed, updated(running, lostUpdate, Role.ADMIN, Value.MISSING));
                }
                running.connector.requestResync(keep);
            });
        });
    }

    private ConnectorStatus whileStopped(Running running, Write write) throws InterruptedException {
        stop(running);
        try {
            write.run();
        } finally {
            start(running);
        }
        return status(running);
    }

    /**
     * Deletes a connector and its replication slot, and returns its last status. Rows and documents stay.
     *
     * @param force whether to delete the connector even if the slot cannot be dropped, and to list its unconfirmed changes as rejected
     */
    public ConnectorStatus delete(String name, boolean force) throws InterruptedException {
        return change(() -> {
            Running running = get(name);
            if (!force) {
                awaitConfirmation(running);
            }
            stop(running);
            ConnectorStatus last = status(running);
            try {
                if (!force) {
                    requireConfirmed(last);
                }
                releaseSlot(running, force);
                running.connector.rejectUnconfirmed();
                byName.remove(name);
                database.feeds().delete(running.feed);
            } catch (RuntimeException | InterruptedException e) {
                start(running);
                throw e;
            }
            listeners.forEach(Runnable::run);
            return last;
        });
    }

    /** Gives the changes in flight a moment, so that only a connector that is stuck or busy refuses its deletion. */
    private void awaitConfirmation(Running running) throws InterruptedException {
        long deadlineNs = System.nanoTime() + CONFIRMATION_WAIT.toNanos();
        while (status(running).pendingEvents() > 0 && deadlineNs - System.nanoTime() > 0) {
            Thread.sleep(CONFIRMATION_POLL);
        }
        requireConfirmed(status(running));
    }

    private static void requireConfirmed(ConnectorStatus status) {
        if (status.unconfirmed() > 0) {
            throw Fields.invalid(
                    "PostgreSQL has not confirmed " + status.unconfirmed() + " of its changes. Wait until"
                            + " `ibid connectors show` has none that are pending or wait, or list them as rejected with --force");
        }
    }

    private void releaseSlot(Running running, boolean force) {
        if (hold.destinationsHeldSince() != null) {
            if (!force) {
                throw Fields.invalid("it is held since a restore, and the original server may still use its slot. If"
                        + " this server replaces that one, run " + RestoreHold.RELEASE + " first. On a copy, add"
                        + " --force, which leaves PostgreSQL alone");
            }
            LOG.warn(
                    "The held connector {} of database {} is deleted, and its replication slot stays",
                    running.name,
                    database.databaseId());
            return;
        }
        try {
            // Dropping the slot moves no data, so a revoked key does not prevent it.
            running.connector.releaseSlot(() -> requireAllowed(
                    running.type, definition(running.name, running.feed).sink()));
        } catch (IbidException e) {
            if (!force) {
                throw e;
            }
            LOG.warn(
                    "The connector {} of database {} is deleted by force: {}",
                    running.name,
                    database.databaseId(),
                    e.getMessage());
        }
    }

    private <T> T change(Change<T> change) throws InterruptedException {
        changes.lockInterruptibly();
        try {
            return change.run();
        } finally {
            changes.unlock();
        }
    }

    private Running get(String name) {
        Running running = byName.get(name);
        if (running == null) {
            throw notFound(name);
        }
        return running;
    }

    private FeedDefinition definition(String name, int feed) {
        FeedDefinition definition = database.feeds().feeds().definitions().get(feed);
        if (definition == null) {
            throw notFound(name);
        }
        return definition;
    }

    private RuntimeException notFound(String name) {
        return Failure.notFound("the database " + database.databaseId() + " has no connector " + name)
                .rejection();
    }

    private ConnectorStatus status(Running running) {
        FeedDefinition definition = definition(running.name, running.feed);
        Outbox outbox = database.feeds().feeds().outbox(running.feed);
        long nowMs = System.currentTimeMillis();
        return new ConnectorStatus(
                running.name,
                Instant.ofEpochMilli(definition.createdMs()),
                SinkSecrets.describe(running.type, definition.sink())
                        .with("retentionBytes", Value.of(definition.retentionBytes())),
                running.connector.progress(),
                running.connector.unapplied().waiting(),
                outbox.pendingEvents(),
                outbox.pendingBytes(),
                (double) (nowMs - Math.min(nowMs, database.feeds().oldestMs(running.feed))) / 1_000);
    }

    private void start(Running running) {
        threads.lock();
        try {
            if (!isClosed) {
                running.connector.start();
                byName.put(running.name, running);
            }
        } finally {
            threads.unlock();
        }
    }

    private void stop(Running running) {
        threads.lock();
        try {
            running.connector.stop();
        } finally {
            threads.unlock();
        }
    }

    /** Closes the connectors of a database that was dropped, and drops their slots. A slot that may remain is logged. */
    public void closeDropped() throws InterruptedException {
        close();
        for (Running running : byName.values()) {
            Thread release = Thread.ofPlatform()
                    .daemon()
                    .name("ibid-" + database.databaseId() + "-connector-" + running.name + "-release")
                    .start(() -> releaseSlot(running, true));
            if (!release.join(RELEASE_WAIT)) {
                LOG.error(
                        "The database {} is dropped, but PostgreSQL has not confirmed the removal of the slot of its"
                                + " connector {}. If pg_replication_slots lists it, drop it, or it fills the disk",
                        database.databaseId(),
                        running.name);
            }
        }
    }

    @Override
    public void close() {
        threads.lock();
        try {
            isClosed = true;
            byName.values().forEach(this::stop);
        } finally {
            threads.unlock();
        }
    }
}
