package io.ibid.core.store.check;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks that the definitions of change feeds can be read, and that each outbox has exactly the events that it counts.
 * Used once.
 */
final class FeedCheck {
    static final String TABLE = "feeds";

    /** The totals that the scan has found for one outbox. */
    private static final class Found {
        long events;
        long pendingBytes;
    }

    private final Check check;
    private final FeedSet feeds;
    private final SortedMap<Integer, Found> found = new TreeMap<>();

    private FeedCheck(Check check, FeedSet feeds) {
        this.check = check;
        this.feeds = feeds;
    }

    static void run(Check check, Snapshot snapshot) {
        FeedCheck feeds;
        try {
            feeds = new FeedCheck(check, FeedSet.load(snapshot));
        } catch (IbidException e) {
            check.add(TABLE, new byte[] {FeedKeys.TABLE}, String.valueOf(e.getMessage()));
            return;
        }
        check.table(FeedKeys.TABLE, TABLE, feeds::entry);
        feeds.finish();
    }

    private void entry(byte[] key, byte[] value) {
        ByteReader in = Keys.reader(key);
        switch (in.u8()) {
            case FeedKeys.STAMP -> {}
            case FeedKeys.DEFINITION, FeedKeys.OUTBOX, FeedKeys.CHECKPOINT -> in.fixed32();
            case FeedKeys.ENTRY ->
                check.expect(
                        feeds.definitions().containsKey(in.fixed32()) && in.bytes(in.remaining()).length > 0,
                        TABLE,
                        key,
                        "the entry belongs to no connector");
            case FeedKeys.EVENT -> event(key, in.fixed32(), in.fixed64(), FeedEvent.decode(value));
            default -> check.add(TABLE, key, "unknown kind of key");
        }
        in.expectEnd();
    }

    private void event(byte[] key, int feed, long sequence, FeedEvent event) {
        Outbox outbox = feeds.outbox(feed);
        if (sequence < outbox.swept() || sequence >= outbox.next().sequence()) {
            check.add(TABLE, key, "the event belongs to no outbox");
            return;
        }
        Found sum = found.computeIfAbsent(feed, any -> new Found());
        sum.events++;
        sum.pendingBytes += sequence < outbox.first().sequence() ? 0 : event.sizeBytes();
    }

    private void finish() {
        feeds.outboxes().forEach((feed, outbox) -> {
            Found sum = found.getOrDefault(feed, new Found());
            long events = outbox.garbageEvents() + outbox.pendingEvents();
            check.expect(
                    sum.events == events && sum.pendingBytes == outbox.pendingBytes(),
                    TABLE,
                    FeedKeys.outbox(feed),
                    "it counts " + events + " events with " + outbox.pendingBytes() + " pending bytes, but there are "
                            + sum.events + " with " + sum.pendingBytes);
        });
    }
}
