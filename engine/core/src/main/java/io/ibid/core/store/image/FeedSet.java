package io.ibid.core.store.image;

import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The change feeds of a store, by number. Immutable.
 *
 * @param outboxes one for each definition, and one for each deleted feed whose events are still on disk
 * @param stamp null without feeds, and after a salvage
 */
public record FeedSet(
        SortedMap<Integer, FeedDefinition> definitions,
        SortedMap<Integer, Outbox> outboxes,
        @Nullable Stamp stamp) {

    public static final FeedSet NONE = new FeedSet(Collections.emptySortedMap(), Collections.emptySortedMap(), null);

    /** The history that the feeds have recorded: every commit of this store up to this one. */
    public record Stamp(StoreId storeId, long commit) {

        public byte[] encode() {
            return new ByteWriter(32).bytes(storeId.bytes()).varint(commit).toByteArray();
        }

        static Stamp decode(byte[] bytes) {
            ByteReader in = new ByteReader(bytes);
            Stamp stamp = new Stamp(StoreId.of(in.bytes(StoreId.LENGTH)), in.varint());
            in.expectEnd();
            return stamp;
        }
    }

    /**
     * Pending events in their order.
     *
     * @param start the position of the first event
     */
    public record Events(Outbox.Position start, List<FeedEvent> events) {}

    public static FeedSet load(Snapshot snapshot) {
        SortedMap<Integer, FeedDefinition> definitions = load(snapshot, FeedKeys.DEFINITION, FeedDefinition::decode);
        SortedMap<Integer, Outbox> outboxes = load(snapshot, FeedKeys.OUTBOX, Outbox::decode);
        definitions.keySet().forEach(feed -> outboxes.putIfAbsent(feed, Outbox.EMPTY)); // a salvage keeps no outbox
        byte[] key = FeedKeys.prefix(FeedKeys.STAMP);
        byte[] stamp = snapshot.get(key);
        return new FeedSet(
                definitions, outboxes, stamp == null ? null : Corruption.read(key, () -> Stamp.decode(stamp)));
    }

    private static <T> SortedMap<Integer, T> load(Snapshot snapshot, byte kind, Function<byte[], T> decoder) {
        SortedMap<Integer, T> entries = new TreeMap<>();
        byte[] prefix = FeedKeys.prefix(kind);
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                Corruption.guard(key, () -> entries.put(FeedKeys.feedOf(key), decoder.apply(cursor.value())));
            }
        }
        return entries;
    }

    /**
     * Whether the feeds may have missed changes of this state: the store was restored, copied or salvaged, or a release
     * without feeds has written to it. The next change of any kind then gives each feed a {@code requeryRequired}, or
     * a connector the entry {@link FeedKeys#restored}.
     */
    public boolean hasGap(Image image) {
        return !definitions.isEmpty()
                && !new Stamp(image.identity().storeId(), image.head().commit()).equals(stamp);
    }

    public boolean hasGarbage() {
        return outboxes.size() > definitions.size()
                || outboxes.values().stream().anyMatch(outbox -> outbox.garbageEvents() > 0);
    }

    /** Returns a feed's outbox, which is empty if the feed does not exist. */
    public Outbox outbox(int feed) {
        return outboxes.getOrDefault(feed, Outbox.EMPTY);
    }

    /**
     * Reads one batch of a feed's pending events, starting at a position, or at the oldest event if those at the
     * position are gone.
     */
    public Events read(Snapshot snapshot, int feed, Outbox.Position from) {
        Outbox outbox = outbox(feed);
        Outbox.Position start = from.isAfter(outbox.first()) ? from : outbox.first();
        List<FeedEvent> events = new ArrayList<>();
        if (!outbox.next().isAfter(start)) {
            return new Events(start, events);
        }
        byte[] end = FeedKeys.event(feed, outbox.next().sequence());
        try (Cursor cursor = snapshot.scan(FeedKeys.event(feed, start.sequence()), end, false)) {
            Outbox.Position at = start;
            do {
                byte[] key = FeedKeys.event(feed, at.sequence());
                Corruption.check(cursor.next() && Arrays.equals(cursor.key(), key), key, "the event is missing");
                events.add(Corruption.read(key, () -> FeedEvent.decode(cursor.value())));
                at = at.after(events.getLast());
            } while (outbox.next().isAfter(at)
                    && !StoreThreshold.FEED_BATCH_EVENTS.isReachedBy(events.size())
                    && !StoreThreshold.FEED_BATCH_BYTES.isReachedBy(at.offset() - start.offset()));
        }
        return new Events(start, events);
    }

    /** Returns when a feed's oldest pending event entered its outbox, or {@link Long#MAX_VALUE} if there is none. */
    public long oldestMs(Snapshot snapshot, int feed) {
        byte[] key = FeedKeys.event(feed, outbox(feed).first().sequence());
        byte[] event = snapshot.get(key);
        return event == null
                ? Long.MAX_VALUE
                : Corruption.read(key, () -> FeedEvent.decode(event).timeMs());
    }
}
