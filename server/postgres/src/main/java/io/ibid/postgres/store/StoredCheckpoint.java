package io.ibid.postgres.store;

import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.peer.runtime.feed.FeedStore;
import io.ibid.postgres.table.Halt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a connector's checkpoint, and replaces it when a copy becomes due. Thread-safe. */
public final class StoredCheckpoint {
    private final FeedStore feeds;
    private final int feed;
    private final ConnectorFeed events;
    private final StoredConfiguration configuration;

    StoredCheckpoint(FeedStore feeds, int feed, ConnectorFeed events, StoredConfiguration configuration) {
        this.feeds = feeds;
        this.feed = feed;
        this.events = events;
        this.configuration = configuration;
    }

    public @Nullable ConnectorCheckpoint find() {
        return feeds.<@Nullable ConnectorCheckpoint>readPublished(
                published -> ConnectorCheckpoint.read(published.image(), feed));
    }

    public ConnectorCheckpoint get() {
        ConnectorCheckpoint stored = find();
        if (stored == null) {
            throw new Halt(
                    "the connector's position is lost, because the store was repaired or the creation failed", "");
        }
        return stored;
    }

    /**
     * Stores that a copy is due. Pending events are dropped if the documents win anyway, or if the feed has lost some
     * and there is no {@code PushLedger}: after a restore, PostgreSQL may have the others already.
     */
    public void planCopy(CopyPlan plan, String newGeneration) throws InterruptedException {
        if (feeds.hasGap()) {
            feeds.closeGap();
        }
        boolean keepsEvents = plan.kind() == CopyPlan.Kind.KEEP_POSTGRES && configuration.hasLedger();
        feeds.write(head -> {
            Image image = head.newest().image();
            ConnectorCheckpoint old = ConnectorCheckpoint.read(image, feed);
            Outbox outbox = image.feeds().outbox(feed);
            ConnectorCheckpoint planned;
            if (old != null
                    && plan.kind() == CopyPlan.Kind.KEEP_POSTGRES
                    && !events.hasLostEvents(image, old.confirmed())) {
                // An unfinished copy may have left documents with values that no event has.
                CopyPlan unfinished = old.copy();
                planned = old.withCopy(plan.withLossless(unfinished == null || unfinished.isLossless()));
            } else {
                Outbox.Position start = plan.kind() == CopyPlan.Kind.FIRST
                        ? outbox.first()
                        : keepsEvents ? events.afterLoss(image) : outbox.next();
                planned = new ConnectorCheckpoint(
                        newGeneration,
                        0,
                        start,
                        old == null ? 0 : old.rejections(),
                        0,
                        plan.kind() == CopyPlan.Kind.KEEP_POSTGRES ? plan.afterLostEvents() : plan);
            }
            return head.localState(List.of(planned.toSidePut(feed)));
        });
        events.acknowledge(get().confirmed());
    }
}
