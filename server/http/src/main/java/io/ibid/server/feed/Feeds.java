package io.ibid.server.feed;

import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Role;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The change feeds of one database: keeps one {@link Delivery} running for each definition in the store. Thread-safe.
 */
public final class Feeds implements AutoCloseable {
    private record Running(Delivery delivery, FeedMeters meters) {}

    private final OpenDatabase database;
    private final SinkTypes types;
    private final Supplier<FeedHosts> allowedHosts;
    /** Takes the hash of an API key. */
    private final Predicate<String> isKeyRevoked;

    private final MeterRegistry registry;
    private final NavigableMap<String, Running> byName = new ConcurrentSkipListMap<>();

    /** Held during a change of a definition, which may wait long for the write lock. */
    private final ReentrantLock changes = new ReentrantLock();

    /** Held while deliveries start and stop. It guards {@link #isClosed}. */
    private final ReentrantLock threads = new ReentrantLock();

    private boolean isClosed;

    public Feeds(
            OpenDatabase database,
            SinkTypes types,
            Supplier<FeedHosts> allowedHosts,
            Predicate<String> isKeyRevoked,
            MeterRegistry registry) {
        this.allowedHosts = allowedHosts;
        this.isKeyRevoked = isKeyRevoked;
        this.database = database;
        this.types = types;
        this.registry = registry;
        database.feeds().sweepInBackground();
        reconcile();
    }

    List<Delivery> list() {
        return byName.values().stream().map(Running::delivery).toList();
    }

    /** Returns the name and the sink of each feed, without secrets. */
    public List<Value> destinations() {
        return list().stream()
                .map(Delivery::definition)
                .<Value>map(feed -> Value.Struct.EMPTY
                        .with("name", Value.of(feed.name()))
                        .with("destination", types.describe(feed.sink())))
                .toList();
    }

    /** Ends the backoff of each failing feed. */
    public void retryNow() {
        list().forEach(Delivery::retryNow);
    }

    /**
     * Returns a feed's delivery.
     *
     * @throws io.ibid.server.http.Rejection 404
     */
    Delivery get(String name) {
        Running running = byName.get(name);
        if (running == null) {
            throw Failure.notFound("the database " + database.databaseId() + " has no feed " + name)
                    .rejection();
        }
        return running.delivery;
    }

    /**
     * Creates a feed, and starts its delivery.
     *
     * @throws io.ibid.server.http.Rejection 409 if the name is in use
     */
    void create(FeedDefinition definition, boolean backfills) throws InterruptedException {
        change(() -> {
            if (byName.containsKey(definition.name())) {
                throw Failure.conflict("cannot create the feed " + definition.name() + ": it exists already")
                        .rejection();
            }
            database.feeds().create(definition, backfills);
        });
    }

    /** Changes a feed's sink. The new one gets the events that the old one has not confirmed. */
    void updateSink(String name, Role role, UnaryOperator<Value.Struct> update) throws InterruptedException {
        change(() -> {
            Delivery delivery = changeable(name, role);
            // The stored definition may have a newer schema than the delivery's.
            FeedDefinition definition =
                    database.feeds().feeds().definitions().getOrDefault(delivery.feed(), delivery.definition());
            database.feeds().update(delivery.feed(), definition.withSink(update.apply(definition.sink())));
        });
    }

    void delete(String name, Role role) throws InterruptedException {
        change(() -> database.feeds().delete(changeable(name, role).feed()));
    }

    /**
     * Skips the event at which a feed fails, and returns it.
     *
     * @param isMeant whether the failing event is the one that the caller means
     * @throws io.ibid.server.http.Rejection 409 if it is another event, or if no event causes a failure
     */
    FailedEvent skip(String name, Role role, Predicate<FailedEvent> isMeant) throws InterruptedException {
        changes.lockInterruptibly();
        try {
            Delivery delivery = changeable(name, role);
            Delivery.Problem problem = delivery.problem();
            FailedEvent event = problem == null ? null : problem.event();
            if (event == null || !isMeant.test(event)) {
                String cause = event != null
                        ? "it fails at another one, " + event
                        : problem == null ? "it is not failing" : "no event causes its failure: " + problem.message();
                throw Failure.conflict("cannot skip the event of the feed " + name + ": " + cause)
                        .rejection();
            }
            delivery.skip(event);
            return event;
        } finally {
            changes.unlock();
        }
    }

    /**
     * Returns the delivery of a feed that this role may change.
     *
     * @throws io.ibid.server.http.Rejection 404, or 401 for a feed that only the operator could have created
     */
    private Delivery changeable(String name, Role role) {
        Delivery delivery = get(name);
        if (role != Role.OPERATOR && types.needsOperator(delivery.definition().sink())) {
            throw Failure.unauthorized("changing or deleting the feed " + name
                            + " needs the operator key, because its sink uses the"
                            + " operator's properties or the server's own brokers")
                    .rejection();
        }
        return delivery;
    }

    private interface Write {
        void run() throws InterruptedException;
    }

    private void change(Write write) throws InterruptedException {
        changes.lockInterruptibly();
        try {
            write.run();
            reconcile();
        } finally {
            changes.unlock();
        }
    }

    /**
     * Stops the deliveries whose definition is gone or replaced, and then starts the missing ones. A replaced feed
     * stays listed meanwhile.
     */
    private void reconcile() {
        threads.lock();
        try {
            Map<Integer, FeedDefinition> wanted =
                    isClosed ? Collections.emptyMap() : database.feeds().feeds().definitions();
            List<Running> obsolete = new ArrayList<>(byName.values());
            obsolete.removeIf(running -> running.delivery.definition().equals(wanted.get(running.delivery.feed())));
            obsolete.forEach(running -> running.meters.close());
            Delivery.stop(obsolete.stream().map(Running::delivery).toList());
            wanted.forEach((feed, definition) -> {
                Running running = byName.get(definition.name());
                if (!definition.source().isOfConnector() && (running == null || obsolete.contains(running))) {
                    start(feed, definition);
                }
            });
            byName.values().removeAll(obsolete);
        } finally {
            threads.unlock();
        }
    }

    private void start(int feed, FeedDefinition definition) {
        Delivery delivery = new Delivery(database, feed, definition, types, allowedHosts, isKeyRevoked);
        delivery.start();
        byName.put(definition.name(), new Running(delivery, new FeedMeters(registry, database.databaseId(), delivery)));
    }

    @Override
    public void close() {
        threads.lock();
        try {
            isClosed = true;
            reconcile();
        } finally {
            threads.unlock();
        }
    }
}
