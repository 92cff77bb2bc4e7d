package io.ibid.postgres.store;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.FeedStep;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.feed.FeedStore;
import io.ibid.postgres.table.Halt;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads and acknowledges the events of one connector. Thread-safe. */
public final class ConnectorFeed {
    private final OpenDatabase database;
    private final FeedStore feeds;
    private final int feed;

    public ConnectorFeed(OpenDatabase database, int feed) {
        this.database = database;
        this.feeds = database.feeds();
        this.feed = feed;
    }

    public OpenDatabase database() {
        return database;
    }

    public <T> T read(Function<Image, T> reading) {
        return feeds.readPublished(published -> reading.apply(published.image()));
    }

    public ConnectorEntries entries() {
        return new ConnectorEntries(feed);
    }

    /** Returns the size of the events that may be added without bringing the feed near its retention. */
    public long spareBytes(Image image) {
        FeedDefinition definition = image.feeds().definitions().get(feed);
        return definition == null
                ? 0
                : definition.retentionBytes() / 2 - image.feeds().outbox(feed).pendingBytes();
    }

    /** Adds {@code RetryMarker}s, which are harmless even if the write of an interrupted thread runs late. */
    public void append(List<ConnectorEvent> markers) throws InterruptedException {
        long nowMs = database.clock().wallMs();
        List<FeedEvent> encoded =
                markers.stream().map(marker -> marker.encode(nowMs)).toList();
        feeds.write(head -> head.newest().image().feeds().definitions().containsKey(feed)
                ? new Change.Feeds(HybridClock.at(nowMs), new FeedStep.Backfill(feed, encoded, null))
                : Change.NOTHING);
    }

    /** Writes entries durably, unless the connector was deleted meanwhile. */
    public void changeEntries(Function<Image, List<SidePut>> changing) throws InterruptedException {
        feeds.write(head -> {
            Image image = head.newest().image();
            List<SidePut> puts = image.feeds().definitions().containsKey(feed) ? changing.apply(image) : List.of();
            return puts.isEmpty() ? Change.NOTHING : head.localState(puts);
        });
    }

    /** Returns the sequence number of the last durable event. */
    public long lastSequence() {
        return end().sequence();
    }

    /** Reads one batch of durable events. */
    public List<FeedEvent> events(Outbox.Position from) {
        return read(image -> events(image, from));
    }

    /** Reads one batch of events, and halts the connector if the feed has lost any since the position. */
    public List<FeedEvent> events(Image image, Outbox.Position from) {
        if (isRestored(image)) {
            throw new Halt(
                    "the server was restored or copied, so PostgreSQL may have changes that it lacks",
                    "choose the side: after a restore keep postgres");
        }
        if (hasLostEvents(image, from)) {
            throw new Halt(
                    "the connector no longer knows which changes PostgreSQL lacks: the server was restored, or the"
                            + " unconfirmed changes have exceeded retentionBytes",
                    "choose the side: after a long outage of PostgreSQL keep ibid, and after a restore keep postgres");
        }
        return image.feeds().read(image.snapshot(), feed, from).events();
    }

    boolean isRestored(Image image) {
        return image.feeds().hasGap(image) || image.snapshot().get(FeedKeys.restored(feed)) != null;
    }

    /** Returns a hash of an event with its commit and its time, or 0 if the feed lacks that sequence number. */
    public long fingerprint(long sequence) {
        return read(image -> {
            byte[] event = image.snapshot().get(FeedKeys.event(feed, sequence - 1));
            return event == null ? 0 : UUID.nameUUIDFromBytes(event).getMostSignificantBits();
        });
    }

    /** Returns the position of the first event that the feed still has. */
    public Outbox.Position start() {
        return feeds.feeds().outbox(feed).first();
    }

    /** Returns the position after the last durable event. */
    public Outbox.Position end() {
        return feeds.feeds().outbox(feed).next();
    }

    public long createdMs() {
        return Objects.requireNonNull(feeds.feeds().definitions().get(feed), "the connector is deleted")
                .createdMs();
    }

    boolean hasLostEvents(Image image, Outbox.Position from) {
        Outbox outbox = image.feeds().outbox(feed);
        if (image.feeds().hasGap(image) || outbox.first().isAfter(from) || from.isAfter(outbox.next())) {
            return true;
        }
        // A requeryRequired replaces all pending events, so it can only be the first one.
        return from.equals(outbox.first())
                && outbox.pendingEvents() > 0
                && event(image, from.sequence()).isRequeryRequired();
    }

    /** Returns the position from which the feed has all events since it lost some, or else its end. */
    Outbox.Position afterLoss(Image image) {
        Outbox outbox = image.feeds().outbox(feed);
        FeedEvent first =
                outbox.pendingEvents() == 0 ? null : event(image, outbox.first().sequence());
        return first != null && first.isRequeryRequired() ? outbox.first().after(first) : outbox.next();
    }

    /** Returns the event that has this many predecessors. */
    public FeedEvent event(Image image, long index) {
        return FeedEvent.decode(Objects.requireNonNull(
                image.snapshot().get(FeedKeys.event(feed, index)), "a pending event is missing"));
    }

    /** Passes on the events from a position up to a sequence number that PostgreSQL has, and returns their end. */
    public Outbox.Position readUpTo(Outbox.Position from, long sequence, Consumer<FeedEvent> reader) {
        Outbox.Position at = from;
        while (at.sequence() < sequence) {
            for (FeedEvent event : eventsUpTo(at, sequence)) {
                reader.accept(event);
                at = at.after(event);
            }
        }
        return at;
    }

    /** Reads one batch of the events from a position up to a later sequence number that PostgreSQL has. */
    List<FeedEvent> eventsUpTo(Outbox.Position from, long sequence) {
        List<FeedEvent> events = events(from);
        if (events.isEmpty()) {
            throw new Halt("PostgreSQL has changes from a copy of this server, or from before its restore", "");
        }
        return events.subList(0, (int) Math.min(events.size(), sequence - from.sequence()));
    }

    /** Frees the disk space of confirmed events, and returns whether there were any. */
    public boolean acknowledge(Outbox.Position confirmed) throws InterruptedException {
        boolean hasAny = confirmed.isAfter(feeds.feeds().outbox(feed).first());
        if (hasAny) {
            feeds.acknowledge(feed, confirmed);
        }
        return hasAny;
    }
}
