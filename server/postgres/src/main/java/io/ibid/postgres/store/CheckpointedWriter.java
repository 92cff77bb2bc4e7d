package io.ibid.postgres.store;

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
import io.ibid.peer.runtime.feed.FeedStore;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Makes the pull's writes to Ibid's store, each of which requires the checkpoint that it continues. Thread-safe. */
public final class CheckpointedWriter {
    /** Writes documents under the write lock. */
    public interface Writing {
        void run(Image head, ConnectorDocumentWriter documents);
    }

    private final FeedStore feeds;
    private final int feed;
    private final ConnectorFeed events;
    private final StoredConfiguration configuration;
    private final Set<Actor> actors = ConcurrentHashMap.newKeySet();

    CheckpointedWriter(FeedStore feeds, int feed, ConnectorFeed events, StoredConfiguration configuration) {
        this.feeds = feeds;
        this.feed = feed;
        this.events = events;
        this.configuration = configuration;
    }

    /** Returns the actors under which the connector has written since the database was opened. */
    public Set<Actor> actors() {
        return Set.copyOf(actors);
    }

    /** Adds events that no write has caused. */
    public void append(ConnectorCheckpoint expected, Function<Image, List<ConnectorEvent>> added)
            throws InterruptedException {
        feeds.write(head -> {
            Image image = imageAt(head, expected);
            long nowMs = head.wallMs();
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
    public ConnectorCheckpoint commit(ConnectorCheckpoint expected, ConnectorCheckpoint next, Writing writing)
            throws InterruptedException {
        String name = configuration.fields().text("name");
        AtomicReference<ConnectorCheckpoint> written = new AtomicReference<>(next);
        feeds.write(head -> {
            Image image = imageAt(head, expected);
            Transaction transaction = ConnectorDocumentWriter.begin(head, feeds.writeSettings());
            transaction.writeAsConnector();
            ConnectorDocumentWriter documents =
                    new ConnectorDocumentWriter(name, next.generation(), events.entries(), image, transaction, actors);
            writing.run(image, documents);
            ConnectorCheckpoint counted = next.withMoreRejections(documents.rejections());
            written.set(counted);
            transaction.put(counted.toSidePut(feed));
            Change change = transaction.seal();
            // Side puts alone would not be made durable, and PostgreSQL is about to be told that they are.
            return change.makesCommit() ? change : head.localState(change.sidePuts());
        });
        return Objects.requireNonNull(written.get());
    }

    public ConnectorCheckpoint commit(ConnectorCheckpoint expected, ConnectorCheckpoint next)
            throws InterruptedException {
        return commit(expected, next, (head, documents) -> {});
    }

    /** A write of an interrupted thread may run late. It must not follow the writes of that thread's successor. */
    private Image imageAt(Head head, ConnectorCheckpoint expected) {
        Image image = head.newest().image();
        if (!expected.equals(ConnectorCheckpoint.read(image, feed))) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "the connector's position has changed during a write");
        }
        return image;
    }
}
