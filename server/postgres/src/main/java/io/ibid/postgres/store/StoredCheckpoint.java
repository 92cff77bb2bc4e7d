package io.ibid.postgres.store;

import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.peer.runtime.feed.FeedStore;
import io.ibid.postgres.table.Halt;
import java.util.List;
import java.util.Objects;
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
                    "the connector's position is lost, because the store was repaired or the creation failed",
                    "choose the side: after a salvage keep postgres, since documents may have fallen back to older versions");
        }
        return stored;
    }

    /** Stores that a copy is due. The copy revises this plan when it has seen PostgreSQL. */
    public void planCopy(CopyPlan plan, String newGeneration) throws InterruptedException {
        if (feeds.hasGap()) {
            feeds.closeGap();
        }
        boolean hasLedger = configuration.hasLedger();
        feeds.write(head -> head.localState(List.of(
                planned(head.newest().image(), plan, newGeneration, hasLedger).toSidePut(feed),
                new SidePut(FeedKeys.restored(feed), null))));
        ConnectorCheckpoint planned = get();
        events.acknowledge(Objects.requireNonNullElse(
                Objects.requireNonNull(planned.copy()).dropped(), planned.confirmed()));
    }

    /** Drops the pending events if the documents win anyway, or if the feed has lost some and no ledger can check the others. */
    private ConnectorCheckpoint planned(Image image, CopyPlan wanted, String generation, boolean hasLedger) {
        ConnectorCheckpoint old = ConnectorCheckpoint.read(image, feed);
        Outbox outbox = image.feeds().outbox(feed);
        CopyPlan unfinished = old == null ? null : old.copy();
        CopyPlan plan = unfinished == null
                ? wanted.with(CopyPlan.Undelivered.NONE)
                : wanted.with(unfinished.undelivered()).with(unfinished.feed());
        boolean keepsPostgres = plan.kind() == CopyPlan.Kind.KEEP_POSTGRES;
        if (old == null || events.hasLostEvents(image, old.confirmed())) {
            plan = plan.with(CopyPlan.FeedState.INCOMPLETE);
        } else if (keepsPostgres) {
            return old.withCopy(events.isRestored(image) ? plan.with(CopyPlan.FeedState.RESTORED) : plan);
        } else if (plan.kind() == CopyPlan.Kind.KEEP_IBID) {
            Outbox.Position dropped = unfinished == null ? null : unfinished.dropped();
            plan = plan.droppingFrom(Objects.requireNonNullElse(dropped, old.confirmed()));
        }
        Outbox.Position start = plan.kind() == CopyPlan.Kind.FIRST
                ? outbox.first()
                : keepsPostgres && hasLedger ? events.afterLoss(image) : outbox.next();
        return new ConnectorCheckpoint(
                generation,
                PullPosition.NONE,
                start,
                old == null ? 0 : old.rejections(),
                0,
                0,
                plan.withAtLeast(hasLedger ? CopyPlan.Undelivered.BY_LEDGER : CopyPlan.Undelivered.UNKNOWN));
    }
}
