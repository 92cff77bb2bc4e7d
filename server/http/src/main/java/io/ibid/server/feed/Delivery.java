package io.ibid.server.feed;

import static io.ibid.core.threshold.StoreThreshold.FEED_ACKNOWLEDGE_MS;
import static io.ibid.core.threshold.StoreThreshold.FEED_BACKOFF_MS;

import io.ibid.core.env.Backoff;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.DaemonThread;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.feed.FeedStore;
import io.ibid.server.backup.RestoreHold;
import io.ibid.server.http.Fields;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one feed's events from its outbox to its sink, on a thread of its own. It holds neither a lock nor a snapshot
 * while it waits for the sink, so a slow sink delays nothing else. It retries every failure with backoff, until the
 * delivery stops or the failing event is skipped. An event that the sink keeps rejecting is replaced by a
 * {@code requeryRequired}.
 */
final class Delivery {
    private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);
    private static final long FIRST_BACKOFF_MS = 100;
    private static final int REJECTIONS_MAX = 3;
    private static final Duration STOP_WAIT = Duration.ofSeconds(2);

    /** How often an idle feed polls its outbox. It must poll because a new store id adds an event without a commit. */
    private static final long IDLE_POLL_MS = 1_000;

    /**
     * Why the feed does not advance, and since when.
     *
     * @param event the failing event; null if the failure came before any event was sent
     */
    record Problem(String message, Instant since, @Nullable FailedEvent event) {}

    private final OpenDatabase database;
    private final FeedStore store;
    private final int feed;
    private final FeedDefinition definition;
    private final SinkTypes types;
    private final Supplier<FeedHosts> allowedHosts;
    /** Takes the hash of an API key. */
    private final Predicate<String> isKeyRevoked;

    private final RestoreHold hold;
    private final DaemonThread thread;

    /** A skip or a retry releases a permit, which ends the current backoff. */
    private final Semaphore skips = new Semaphore(0);

    private final AtomicLong reportedDrops;

    /** The sequence number of the last event that was skipped. */
    private volatile long skipped;

    private volatile boolean isStopping;
    private volatile @Nullable Problem problem;

    /** Why the feed keeps an earlier schema. It delivers events nevertheless. */
    private volatile @Nullable Problem outdatedSchema;

    // The open sink. This field and those below are confined to the delivery's thread.
    private @Nullable Sink sink;
    private final Backoff backoff = new Backoff(FIRST_BACKOFF_MS, FEED_BACKOFF_MS::cap);
    private @Nullable FailedEvent failed;

    /** How often the sink has rejected the event with the number {@link #rejectedSequence}. */
    private int rejections;

    private long rejectedSequence;
    private @Nullable DeclaredSchema followedSchema;

    /** The sink has all events before this position. The stored position lags behind it. */
    private Outbox.Position delivered;

    private Outbox.Position stored;
    private long storedAtNs = System.nanoTime();

    Delivery(
            OpenDatabase database,
            int feed,
            FeedDefinition definition,
            SinkTypes types,
            Supplier<FeedHosts> allowedHosts,
            Predicate<String> isKeyRevoked) {
        this.allowedHosts = allowedHosts;
        this.isKeyRevoked = isKeyRevoked;
        this.database = database;
        this.store = database.feeds();
        this.hold = new RestoreHold(database);
        this.feed = feed;
        this.definition = definition;
        this.types = types;
        Outbox outbox = outbox();
        this.reportedDrops = new AtomicLong(outbox.dropped());
        this.delivered = outbox.first();
        this.stored = outbox.first();
        // A platform thread, because reading the store would pin a virtual one.
        this.thread = new DaemonThread("ibid-" + database.databaseId() + "-feed-" + definition.name(), this::run);
    }

    void start() {
        thread.start();
    }

    int feed() {
        return feed;
    }

    FeedDefinition definition() {
        return definition;
    }

    Outbox outbox() {
        return store.feeds().outbox(feed);
    }

    /** Returns the age of the oldest pending event. */
    double lagSeconds() {
        long nowMs = System.currentTimeMillis();
        return (double) (nowMs - Math.min(nowMs, store.oldestMs(feed))) / 1_000;
    }

    @Nullable
    Problem problem() {
        Problem failure = failure();
        return failure == null ? outdatedSchema : failure;
    }

    private @Nullable Problem failure() {
        Problem last = problem;
        return last != null && last.event != null && last.event.sequence() <= skipped ? null : last;
    }

    /**
     * Skips the event of a {@link #problem}, durably. An attempt that is in flight may still deliver it. Any thread may
     * call this.
     */
    void skip(FailedEvent event) throws InterruptedException {
        drop(event);
        skips.release();
        LOG.warn("The feed {} of database {} has skipped its {}", definition.name(), database.databaseId(), event);
    }

    private void drop(FailedEvent event) throws InterruptedException {
        reportedDrops.incrementAndGet();
        store.skip(feed, event.end());
        skipped = event.sequence();
    }

    /** Forgets the failure, whose cause is removed, and ends its backoff. Any thread may call this. */
    void retryNow() {
        problem = null;
        skips.release();
    }

    private void run() {
        Throwable failure = null;
        try {
            while (!isStopping && !database.isClosed()) {
                try {
                    if (failure != null) { // within the try, because a full heap can fail the report too
                        prepareRetry(failure);
                    }
                    stream();
                } catch (SinkException | RuntimeException | Error e) { // a dead thread would look like a healthy feed
                    failure = e;
                }
            }
        } catch (InterruptedException stopping) {
            // Only stop() interrupts this thread.
        } finally {
            finish();
        }
    }

    /** The next attempt opens a new sink, because a client whose thread has died would fail for ever. */
    private void prepareRetry(Throwable failure) throws InterruptedException {
        try {
            report(failure);
            closeSink();
        } finally {
            backOff();
        }
    }

    /** Delivers events until the feed stops. */
    private void stream() throws SinkException, InterruptedException {
        if (store.hasGap()) {
            store.closeGap();
        }
        // A feed stores the setting, whose default or configured value may have changed since.
        store.followHuskSetting();
        followSchema();
        reportDrops(outbox());
        storePosition();
        hold.requireDestinationsReleased();
        SinkSecrets.requireComplete(definition.sink(), Value.Struct.EMPTY);
        requireAllowedDestination(null);
        FeedSource source = new FeedSource(database.peerKey(), definition.name());
        Sink connected = sink == null ? types.of(definition.sink()).open(new Fields(definition.sink()), source) : sink;
        sink = connected;
        connected.connect();
        while (!isStopping) {
            followSchema();
            long commit = database.publishedCommit();
            Outbox outbox = outbox();
            reportDrops(outbox);
            boolean isBackfilling = outbox.backfill() != null;
            if (isBackfilling) {
                storePosition(); // frees disk space for the next step
                store.backfill(feed);
            }
            FeedSet.Events pending = store.events(feed, delivered);
            if (!pending.events().isEmpty()) {
                send(connected, pending);
                continue;
            }
            storePositionIfDue();
            requireAllowedDestination(null);
            recover();
            if (!isBackfilling) {
                database.awaitCommit(
                        commit + 1, delivered.isAfter(stored) ? FEED_ACKNOWLEDGE_MS.value() : IDLE_POLL_MS);
            }
        }
    }

    /**
     * Adopts a schema that no statement has passed to this feed, such as a configured one. An app sets its schema after
     * each opening, so there the absence of one changes nothing.
     */
    private void followSchema() throws InterruptedException {
        DeclaredSchema schema = database.parameters().get(Catalogue.SCHEMA);
        if (schema.equals(followedSchema)) {
            return;
        }
        boolean isKnown = database.options().server() || !schema.collections().isEmpty();
        String objection = isKnown ? store.followSchema(feed) : null;
        followedSchema = schema;
        if (objection == null) {
            outdatedSchema = null;
            return;
        }
        String message = "its events follow an earlier schema, because under the present one " + objection
                + ". Correct the schema, or create the feed anew";
        outdatedSchema = new Problem(message, Instant.now(), null);
        LOG.warn("The feed {} of database {}: {}", definition.name(), database.databaseId(), message);
    }

    private void send(Sink connected, FeedSet.Events pending) throws SinkException, InterruptedException {
        delivered = pending.start();
        List<FeedEvent> rest = pending.events();
        // After an overflow of the outbox, the remaining events are obsolete, and requeryRequired comes next.
        while (!rest.isEmpty() && !isStopping && !outbox().first().isAfter(delivered)) {
            requireAllowedDestination(connected);
            int confirmed = sendOrNoteFailure(connected, rest);
            for (FeedEvent event : rest.subList(0, confirmed)) {
                delivered = delivered.after(event);
            }
            rest = rest.subList(confirmed, rest.size());
            storePositionIfDue();
            recover();
        }
    }

    private int sendOrNoteFailure(Sink connected, List<FeedEvent> events) throws SinkException, InterruptedException {
        try {
            return connected.send(events);
        } catch (SinkException | RuntimeException | Error e) {
            FailedEvent event = FailedEvent.of(events.getFirst(), delivered);
            failed = event;
            if (e instanceof SinkException refusal && refusal.isRejection()) {
                rejections = event.sequence() == rejectedSequence ? rejections + 1 : 1;
                rejectedSequence = event.sequence();
                if (rejections >= REJECTIONS_MAX && !events.getFirst().isRequeryRequired()) {
                    replaceRejected(connected, events.getFirst(), event, refusal);
                    return 1;
                }
            }
            throw e;
        }
    }

    /** Sends a {@code requeryRequired} in place of an event. If the sink does not accept that either, the event stays. */
    private void replaceRejected(Sink connected, FeedEvent rejected, FailedEvent event, SinkException refusal)
            throws SinkException, InterruptedException {
        requireAllowedDestination(connected);
        connected.send(List.of(rejected.asRequeryRequired()));
        failed = null;
        drop(event);
        LOG.warn(
                "The feed {} of database {} has replaced its {} by requeryRequired: {}",
                definition.name(),
                database.databaseId(),
                event,
                refusal.getMessage());
    }

    /**
     * Checks that the sink's hosts are allowed, and that the key which chose them is not revoked. This runs before each
     * request, because both may change at any time.
     *
     * @param connected null to check only the hosts of the configuration
     */
    private void requireAllowedDestination(@Nullable Sink connected) throws SinkException, InterruptedException {
        if (definition.sink().get(SinkSecrets.SET_BY_KEY) instanceof Value.Text(String key) && isKeyRevoked.test(key)) {
            closeSink();
            throw new SinkException("the feed is paused, because the API key that set its destination was revoked;"
                    + " check the destination, and set it again with feeds update");
        }
        FeedHosts allowed = allowedHosts.get();
        if (allowed.allowsAll() || types.needsOperator(definition.sink())) {
            return;
        }
        String objection = allowed.objection(types.limitedHosts(definition.sink()));
        if (objection == null && connected != null) {
            connected.connect();
            objection = allowed.objection(connected.referredHosts());
        }
        if (objection != null) {
            closeSink();
            throw new SinkException(objection);
        }
    }

    private void closeSink() {
        Sink open = sink;
        sink = null;
        if (open != null) {
            open.close();
        }
    }

    /**
     * Stores the position now and then, because each store costs an fsync. Until then, delivered events count against
     * the retention.
     */
    private void storePositionIfDue() throws InterruptedException {
        if (FEED_ACKNOWLEDGE_MS.isReachedBy(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - storedAtNs))
                || delivered.offset() - stored.offset() > definition.retentionBytes() / 16) {
            storePosition();
        }
    }

    private void storePosition() throws InterruptedException {
        if (delivered.isAfter(stored)) {
            store.acknowledge(feed, delivered);
            stored = delivered;
            storedAtNs = System.nanoTime();
        }
    }

    private void reportDrops(Outbox outbox) {
        if (outbox.dropped() > reportedDrops.get()) {
            LOG.warn(
                    "The feed {} of database {} has replaced {} undelivered events by requeryRequired: they exceeded its retention of {}"
                            + " bytes, or the store was restored",
                    definition.name(),
                    database.databaseId(),
                    outbox.dropped() - reportedDrops.get(),
                    definition.retentionBytes());
            reportedDrops.set(outbox.dropped());
        }
    }

    private void report(Throwable failure) {
        boolean isExpected = failure instanceof SinkException || failure instanceof IbidException;
        String cause = isExpected ? String.valueOf(failure.getMessage()) : "internal error, see the server's log";
        String message = failed == null ? cause : cause + ", at " + failed;
        Problem last = failure();
        problem = new Problem(message, last == null ? Instant.now() : last.since(), failed);
        failed = null;
        if (last == null || !last.message().equals(message)) {
            LOG.warn(
                    "Cannot deliver the feed {} of database {}, and will retry: {}",
                    definition.name(),
                    database.databaseId(),
                    message,
                    isExpected ? null : failure);
        }
    }

    private void backOff() throws InterruptedException {
        if (skips.tryAcquire(backoff.nextDelayMs(), TimeUnit.MILLISECONDS)) {
            backoff.reset();
        }
    }

    private void recover() {
        if (problem != null) {
            problem = null;
            backoff.reset();
            LOG.info("The feed {} of database {} is delivered again", definition.name(), database.databaseId());
        }
    }

    /** Closes the sink and stores the position, so that a clean restart repeats only the events that were in flight. */
    private void finish() {
        Thread.interrupted();
        try (Sink closing = sink) {
            storePosition();
        } catch (InterruptedException | RuntimeException e) {
            LOG.debug(
                    "The feed {} stops without storing its position, and will repeat some events",
                    definition.name(),
                    e);
        }
    }

    /**
     * Stops the deliveries within a time that does not grow with their number. The second interrupt abandons storing a
     * last position, which may be waiting for a transaction or for an unreachable log. Any thread may call this.
     */
    static void stop(List<Delivery> deliveries) {
        deliveries.forEach(delivery -> delivery.isStopping = true);
        try {
            interruptAndJoin(deliveries);
            interruptAndJoin(deliveries);
        } catch (InterruptedException e) {
            deliveries.forEach(delivery -> delivery.thread.interrupt());
            Thread.currentThread().interrupt();
        }
    }

    private static void interruptAndJoin(List<Delivery> deliveries) throws InterruptedException {
        deliveries.forEach(delivery -> delivery.thread.interrupt());
        long deadlineNs = System.nanoTime() + STOP_WAIT.toNanos();
        for (Delivery delivery : deliveries) {
            delivery.thread.join(
                    Duration.ofNanos(deadlineNs - System.nanoTime()).toMillis());
        }
    }
}
