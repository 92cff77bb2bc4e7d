package io.ibid.postgres;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds a document's unconfirmed events, and replays them on its row. The events stay on disk: the index is a hash
 * table of 8 bytes for each event, whose chains lead from newer events to older ones and end at a confirmed one. So a
 * confirmation removes nothing. Used by one thread at a time.
 */
final class Unconfirmed {
    private static final int BUCKETS = 1 << 16;

    private final ConnectorFeed feed;

    /** For each bucket, the sequence number of its newest event. Sequence numbers start at 1. */
    private final long[] newest = new long[BUCKETS];

    /** A ring, by sequence number, of the hash of each event's key. */
    private int[] hashes = new int[16];

    /** A ring of the distance to the previous event of the same bucket, or 0 if there is none. */
    private int[] distances = new int[16];

    private long confirmed;
    private Outbox.Position indexed;

    Unconfirmed(ConnectorFeed feed, Outbox.Position confirmed) {
        this.feed = feed;
        this.confirmed = confirmed.sequence();
        this.indexed = confirmed;
    }

    void confirm(Outbox.Position position) {
        confirmed = position.sequence();
        if (position.isAfter(indexed)) {
            indexed = position;
        }
    }

    /** Indexes the durable events, so that little is left to do under the write lock. */
    void catchUp() {
        feed.read(image -> {
            catchUp(image);
            return indexed;
        });
    }

    /** Indexes all events of a state that is at least as new as any earlier one. */
    void catchUp(Image image) {
        for (List<FeedEvent> events = feed.events(image, indexed);
                !events.isEmpty();
                events = feed.events(image, indexed)) {
            events.forEach(this::add);
        }
    }

    private void add(FeedEvent event) {
        long sequence = indexed.sequence() + 1;
        if (sequence - confirmed > hashes.length) {
            hashes = doubled(hashes);
            distances = doubled(distances);
        }
        int hash = hash(ConnectorEvent.keyOf(event));
        long previous = newest[bucket(hash)];
        hashes[slot(sequence)] = hash;
        distances[slot(sequence)] = previous > confirmed ? Math.toIntExact(sequence - previous) : 0;
        newest[bucket(hash)] = sequence;
        indexed = indexed.after(event);
    }

    /** Repeats a ring, so that each entry is found under its old slot and under its new one. */
    private static int[] doubled(int[] ring) {
        int[] doubled = Arrays.copyOf(ring, 2 * ring.length);
        System.arraycopy(ring, 0, doubled, ring.length, ring.length);
        return doubled;
    }

    /**
     * Returns what a document's columns must hold, or null if the document must be absent.
     *
     * @param image the state of the last {@link #catchUp(Image)}
     */
    Value.@Nullable Struct replay(Image image, Table table, DocumentKey key, Value.@Nullable Struct row) {
        int hash = hash(key);
        List<Long> newestFirst = new ArrayList<>();
        long sequence = newest[bucket(hash)];
        while (sequence > confirmed) {
            if (hashes[slot(sequence)] == hash) {
                newestFirst.add(sequence);
            }
            int distance = distances[slot(sequence)];
            sequence = distance == 0 ? 0 : sequence - distance;
        }
        Value.Struct replayed = row;
        for (long found : newestFirst.reversed()) {
            ConnectorEvent event = ConnectorEvent.decode(feed.event(image, found - 1));
            if (event.key().equals(key)) {
                replayed = new RowChange(table, event).replayOn(replayed);
            }
        }
        return replayed;
    }

    private static int hash(DocumentKey key) {
        return key.hashCode() * 0x9e3779b9;
    }

    private static int bucket(int hash) {
        return hash >>> 16;
    }

    private int slot(long sequence) {
        return (int) (sequence & (hashes.length - 1));
    }
}
