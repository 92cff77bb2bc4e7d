package io.ibid.postgres;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.FeedStep;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.feed.FeedStore;
import io.ibid.postgres.table.Halt;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A connector's checkpoint, and the writes to Ibid's store that depend on it. Thread-safe. */
final class ConnectorStore {
    /** Writes documents under the write lock. */
    interface Writing {
        void run(Image head, DocumentWriter documents);
    }

    private final OpenDatabase database;
    private final FeedStore feeds;
    private final int feed;
    private final ConnectorFeed events;
    private final StoredConfiguration configuration;
    private final Set<Actor> actors = ConcurrentHashMap.newKeySet();

    ConnectorStore(OpenDatabase database, int feed) {
        this.database = database;
        this.feeds = database.feeds();
        this.feed = feed;
        this.events = new ConnectorFeed(database, feed);
        this.configuration = new StoredConfiguration(feeds, feed);
    }

    OpenDatabase database() {
        return database;
    }

    ConnectorFeed feed() {
        return events;
    }

    StoredConfiguration configuration() {
        return configuration;
    }

    /** Returns the actors under which the connector has written since the database was opened. */
    Set<Actor> actors() {
        return Set.copyOf(actors);
    }

    /** Returns a time that the store's clock has not passed. That clock follows peers that are a little ahead. */
    static long latestClockMs() {
        return System.currentTimeMillis() + StoreThreshold.CLOCK_ADOPTED_AHEAD_MS.value();
    }

    TableRecords.Repair repairEndingNow() {
        return new TableRecords.Repair(database.publishedCommit(), System.currentTimeMillis());
    }

    @Nullable
    Checkpoint findCheckpoint() {
        return feeds.<@Nullable Checkpoint>readPublished(published -> Checkpoint.read(published.image(), feed));
    }

    Checkpoint checkpoint() {
        Checkpoint stored = findCheckpoint();
        if (stored == null) {
            throw new Halt(
                    "the connector's position is lost, because the store was repaired or the creation failed", "");
        }
        return stored;
    }

    /** Adds events that no write has caused. */
    void append(Checkpoint expected, Function<Image, List<ConnectorEvent>> added) throws InterruptedException {
        feeds.write(head -> {
            Image image = imageAt(head, expected);
            long nowMs = System.currentTimeMillis();
            List<FeedEvent> encoded = added.apply(image).stream()
                    .map(event -> event.encode(nowMs))
                    .toList();
            return new Change.Feeds(HybridClock.at(nowMs), new FeedStep.Backfill(feed, encoded, null));
        });
    }

    /**
     * Writes documents and the next checkpoint in one durable batch, which adds no event to the connector's feed.
     * Returns that checkpoint, with the new rejections counted.
     */
    Checkpoint commit(Checkpoint expected, Checkpoint next, Writing writing) throws InterruptedException {
        String name = configuration.fields().text("name");
        AtomicReference<Checkpoint> written = new AtomicReference<>(next);
        feeds.write(head -> {
            Image image = imageAt(head, expected);
            Transaction transaction = DocumentWriter.begin(head, feeds.writeSettings());
            transaction.writeAsConnector();
            DocumentWriter documents =
                    new DocumentWriter(name, next.generation(), events.entries(), image, transaction, actors);
            writing.run(image, documents);
            Checkpoint counted = next.withMoreRejections(documents.rejections());
            written.set(counted);
            transaction.put(counted.toSidePut(feed));
            Change change = transaction.seal();
            // Side puts alone would not be made durable, and PostgreSQL is about to be told that they are.
            return change.makesCommit() ? change : head.localState(change.sidePuts());
        });
        return Objects.requireNonNull(written.get());
    }

    Checkpoint commit(Checkpoint expected, Checkpoint next) throws InterruptedException {
        return commit(expected, next, (head, documents) -> {});
    }

    /** A write of an interrupted thread may run late. It must not follow the writes of that thread's successor. */
    private Image imageAt(Head head, Checkpoint expected) {
        Image image = head.newest().image();
        if (!expected.equals(Checkpoint.read(image, feed))) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "the connector's position has changed during a write");
        }
        return image;
    }

    /**
     * Stores that a copy is due. Pending events are dropped if the documents win anyway, or if the feed has lost some
     * and there is no {@link Ledger}: after a restore, PostgreSQL may have the others already.
     */
    void planCopy(CopyPlan plan, String newGeneration) throws InterruptedException {
        if (feeds.hasGap()) {
            feeds.closeGap();
        }
        boolean keepsEvents = plan.kind() == CopyPlan.Kind.KEEP_POSTGRES && configuration.hasLedger();
        feeds.write(head -> {
            Image image = head.newest().image();
            Checkpoint old = Checkpoint.read(image, feed);
            Outbox outbox = image.feeds().outbox(feed);
            Checkpoint planned;
            if (old != null
                    && plan.kind() == CopyPlan.Kind.KEEP_POSTGRES
                    && !events.hasLostEvents(image, old.confirmed())) {
                planned = old.withCopy(plan);
            } else {
                Outbox.Position start = plan.kind() == CopyPlan.Kind.FIRST
                        ? outbox.first()
                        : keepsEvents ? events.afterLoss(image) : outbox.next();
                planned = new Checkpoint(
                        newGeneration,
                        0,
                        start,
                        old == null ? 0 : old.rejections(),
                        0,
                        plan.kind() == CopyPlan.Kind.KEEP_POSTGRES ? plan.afterLostEvents() : plan);
            }
            return head.localState(List.of(planned.toSidePut(feed)));
        });
        events.acknowledge(checkpoint().confirmed());
    }
}
