package io.ibid.core.store.change;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.data.Typing;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.DocumentEvents.Stored;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.Signatory;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.StoreThreshold;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes the events of change feeds into the batch of the change that causes them: a transactional outbox. Part of
 * {@link Apply}; one instance per change.
 *
 * <p><b>Retention.</b> An event that does not fit replaces all pending ones by one {@code requeryRequired}. That only
 * moves a position. Each new event then removes at least its own size of old ones, so the events on disk stay within
 * the retention, and no write pays for more than it adds.
 *
 * <p><b>Backfill.</b> A feed with a backfill reports each document as it was at the feed's creation, and then every
 * change. If a document changes before the scan reaches it, its old value is reported here, and the scan skips it by
 * its commit.
 */
final class FeedWriter {
    private record EventShape(Typing typing, boolean namesAuthors) {}

    private final Image base;
    private final FeedSet before;
    private final Snapshot snapshot;
    private final Batch batch;
    private final long commit;
    private final long timeMs;
    private final boolean isLocal;
    private final @Nullable IncomingUnit incoming;
    private final Attributor attributor;
    private final StoreId storeId;
    private final SortedMap<Integer, Outbox> outboxes;
    private SortedMap<Integer, FeedDefinition> definitions;

    /**
     * The feeds that get no further event of this commit: the feed of the connector that writes it, and those that have
     * overflowed, whose {@code requeryRequired} covers the rest.
     */
    private final TreeSet<Integer> silenced = new TreeSet<>();

    FeedWriter(Image base, Batch batch, long commit, Change change) {
        this.base = base;
        this.before = base.feeds();
        this.snapshot = base.snapshot();
        this.batch = batch;
        this.commit = commit;
        this.timeMs = HybridClock.milliseconds(change.hlc());
        this.isLocal = change instanceof Change.Local;
        this.incoming = change instanceof Change.Unit merge ? merge.unit() : null;
        this.attributor = new Attributor(change);
        this.storeId = base.identity().storeId();
        this.definitions = before.definitions();
        this.outboxes = new TreeMap<>(before.outboxes());
        for (SidePut side : change.sidePuts()) {
            if (FeedKeys.isCheckpoint(side.key())) {
                silenced.add(FeedKeys.feedOf(side.key()));
            }
        }
        if (before.hasGap(base)) {
            FeedSet.Stamp stamp = before.stamp();
            reportNewHistory(
                    base.head().commit(),
                    stamp != null && stamp.commit() == base.head().commit());
        }
    }

    /** Notes a delta that is about to be merged into a version of a document. */
    void onMerge(DocumentKey key, @Nullable Signatory signer, VersionVector version, IncomingUnit.Staged delta) {
        if (!definitions.isEmpty()) {
            attributor.onMerge(key, signer, version, delta.vv());
        }
    }

    /** Writes the events for a document's new record. {@code old} is null if the document was absent. */
    void write(int collection, DocumentKey key, @Nullable Record old, Record now) {
        if (definitions.isEmpty()) {
            return;
        }
        Map<EventShape, DocumentEvents> byShape = new LinkedHashMap<>(2);
        for (Map.Entry<Integer, FeedDefinition> entry : definitions.entrySet()) {
            int feed = entry.getKey();
            FeedDefinition.Source source = entry.getValue().source();
            if (!source.covers(key.collection()) || silenced.contains(feed)) {
                continue;
            }
            if (source.isOfConnector()) {
                // Losses come first, because the push of the other event may record later dots of the same actor.
                if (!isLocal) {
                    for (ConnectorEvent loss : ConnectorEvent.ofLosses(commit, old, now)) {
                        record(feed, entry.getValue(), loss);
                    }
                }
                EvictedVersion evicted =
                        old == null && !isLocal && now.isTombstone() ? EvictedVersion.find(base, key) : null;
                if (evicted != null) {
                    record(feed, entry.getValue(), ConnectorEvent.ofEvicted(commit, evicted.version(), now));
                }
                ConnectorEvent event = ConnectorEvent.of(commit, old, now, isLocal);
                record(feed, entry.getValue(), event);
                if (event != null && !isLocal) {
                    for (ConnectorEvent insert : event.losingInserts(old, now)) {
                        record(feed, entry.getValue(), insert);
                    }
                }
                continue;
            }
            DocumentEvents events = byShape.computeIfAbsent(
                    new EventShape(
                            source.typing(key.collection()), entry.getValue().namesAuthors()),
                    shape -> new DocumentEvents(
                            old, now, shape.typing, commit, timeMs, shape.namesAuthors ? attributor.of(key) : null));
            boolean wasSelected = old != null && source.selects(old);
            if (wasSelected && awaitsBackfill(feed, collection, Objects.requireNonNull(old))) {
                record(feed, entry.getValue(), events.get(DocumentEvents.Kind.EXISTING));
            }
            DocumentEvents.Kind kind = events.kind(wasSelected, source.selects(now));
            if (kind != null && !silenced.contains(feed)) {
                record(feed, entry.getValue(), events.get(kind));
            }
        }
    }

    private boolean awaitsBackfill(int feed, int collection, Record record) {
        Outbox.Backfill backfill = outbox(feed).backfill();
        return backfill != null
                && record.commit() <= backfill.commit()
                && Arrays.compareUnsigned(Keys.document(collection, record.id()), backfill.from()) >= 0;
    }

    private void record(int feed, FeedDefinition definition, @Nullable ConnectorEvent event) {
        if (event != null && !silenced.contains(feed)) {
            ConnectorEvent sent = incoming == null ? event : event.withReceipt(incoming.receiptAt(event.earliestHlc()));
            record(
                    feed,
                    definition,
                    new Stored(sent.withAttribution(attributor.of(event.key())).encode(timeMs)));
        }
    }

    private void record(int feed, FeedDefinition definition, Stored stored) {
        if (outbox(feed).hasCapacityFor(stored.event(), definition.retentionBytes())) {
            append(feed, stored);
        } else {
            silenced.add(feed);
            requireRequery(feed, commit);
        }
    }

    /** A connector keeps its pending events if they are complete, because its ledger knows which ones were delivered. */
    private void reportNewHistory(long upToCommit, boolean hasAllEvents) {
        definitions.forEach((feed, definition) -> {
            if (hasAllEvents && definition.source().isOfConnector()) {
                new SidePut(FeedKeys.restored(feed), new byte[0]).writeTo(batch, upToCommit);
            } else {
                requireRequery(feed, upToCommit);
            }
        });
    }

    private void requireRequery(int feed, long upToCommit) {
        outboxes.put(feed, outbox(feed).cleared());
        append(feed, new Stored(FeedEvent.requeryRequired(upToCommit, timeMs)));
    }

    private void append(int feed, Stored stored) {
        FeedEvent event = stored.event();
        Outbox outbox = outbox(feed);
        batch.put(FeedKeys.event(feed, outbox.next().sequence()), stored.bytes());
        outboxes.put(feed, outbox.appended(event));
        sweep(feed, Math.ceilDiv(event.sizeBytes(), FeedEvent.OVERHEAD_BYTES));
    }

    /** Removes up to {@code eventsMax} delivered or dropped events, and returns their number. */
    private long sweep(int feed, long eventsMax) {
        Outbox outbox = outbox(feed);
        long events = Math.min(eventsMax, outbox.garbageEvents());
        if (events > 0) {
            for (long i = 0; i < events; i++) {
                batch.removeOnce(FeedKeys.event(feed, outbox.swept() + i));
            }
            outboxes.put(feed, outbox.sweptBy(events));
        }
        return events;
    }

    private Outbox outbox(int feed) {
        return Objects.requireNonNull(outboxes.get(feed), "a feed has no outbox");
    }

    void step(FeedStep step) {
        switch (step) {
            case FeedStep.Create create -> {
                define(create.feed(), create.definition());
                outboxes.put(create.feed(), Outbox.EMPTY.withBackfill(create.backfill()));
            }
            case FeedStep.Update update -> define(update.feed(), update.definition());
            case FeedStep.Retype(int feed, FeedDefinition definition, boolean requeries) -> {
                define(feed, definition);
                if (requeries) {
                    append(
                            feed,
                            new Stored(FeedEvent.requeryRequired(base.head().commit(), timeMs)));
                }
            }
            case FeedStep.Delete(int feed) -> {
                definitions = new TreeMap<>(definitions);
                definitions.remove(feed);
                batch.remove(FeedKeys.definition(feed));
                batch.remove(FeedKeys.checkpoint(feed));
                batch.remove(FeedKeys.restored(feed)); // this batch may have added it
                removeEntries(feed);
                outboxes.put(feed, outbox(feed).cleared());
            }
            case FeedStep.Acknowledge(int feed, Outbox.Position position) ->
                outboxes.put(feed, outbox(feed).acknowledged(position));
            case FeedStep.Skip(int feed, Outbox.Position position) ->
                outboxes.put(feed, outbox(feed).skipped(position));
            case FeedStep.Backfill backfill -> {
                backfill.events().forEach(event -> append(backfill.feed(), new Stored(event)));
                outboxes.put(backfill.feed(), outbox(backfill.feed()).withBackfill(backfill.rest()));
            }
            case FeedStep.Sweep sweep -> {}
        }
        sweepAll();
    }

    private void removeEntries(int feed) {
        byte[] prefix = FeedKeys.entries(feed);
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                batch.remove(cursor.key());
            }
        }
    }

    private void define(int feed, FeedDefinition definition) {
        definitions = new TreeMap<>(definitions);
        definitions.put(feed, definition);
        batch.put(FeedKeys.definition(feed), definition.encode());
    }

    private void sweepAll() {
        long left = StoreThreshold.FEED_SWEEP_EVENTS.cap(
                outboxes.values().stream().mapToLong(Outbox::garbageEvents).sum());
        for (int feed : List.copyOf(outboxes.keySet())) {
            left -= sweep(feed, left);
            if (!definitions.containsKey(feed) && outbox(feed).garbageEvents() == 0) {
                outboxes.remove(feed);
                batch.remove(FeedKeys.outbox(feed));
            }
        }
    }

    /**
     * Writes the positions and the stamp, and returns the feeds as they are after the change.
     *
     * @param storeIdNow differs from the earlier id if the change renews the store
     */
    @SuppressWarnings("ReferenceEquality") // an outbox that has not changed is the same object
    FeedSet finish(StoreId storeIdNow) {
        if (outboxes.isEmpty() && before.outboxes().isEmpty()) {
            return before;
        }
        if (!storeIdNow.equals(storeId)) {
            reportNewHistory(commit, true);
        }
        outboxes.forEach((feed, outbox) -> {
            if (outbox != before.outboxes().get(feed)) {
                batch.put(FeedKeys.outbox(feed), outbox.encode());
            }
        });
        FeedSet.Stamp stamp = definitions.isEmpty() ? null : new FeedSet.Stamp(storeIdNow, commit);
        if (stamp != null && !stamp.equals(before.stamp())) {
            batch.put(FeedKeys.prefix(FeedKeys.STAMP), stamp.encode());
        } else if (stamp == null && before.stamp() != null) {
            batch.remove(FeedKeys.prefix(FeedKeys.STAMP));
        }
        return new FeedSet(definitions, outboxes, stamp);
    }
}
