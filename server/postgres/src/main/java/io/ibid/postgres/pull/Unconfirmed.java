package io.ibid.postgres.pull;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.Patch;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.waiting.PushSettlement;
import io.ibid.postgres.waiting.RetryMarker;
import io.ibid.postgres.waiting.WaitingWrites;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a document's waiting writes and unconfirmed events, and replays them on its row.
 *
 * <p>The events stay on disk: the index is a hash
 * table of 8 bytes for each event, whose chains lead from newer events to older ones and end at a confirmed one. So a
 * confirmation removes nothing from it. A document with many events also has a {@link PatchTree}, because every
 * confirmation would otherwise read them all again. Used by one thread at a time.
 */
final class Unconfirmed {
    private static final Logger LOG = LoggerFactory.getLogger(Unconfirmed.class);
    private static final int BUCKETS = 1 << 16;

    /** The events that share one patch of a {@link PatchTree}. A longer run saves memory, and a shorter one saves reads. */
    private static final int RUN_EVENTS = 64;

    private final ConnectorFeed feed;

    /** None of these is empty. */
    private final Map<DocumentKey, PatchTree> backlogs = new HashMap<>();

    /** For each bucket, the sequence number of its newest event. Sequence numbers start at 1. */
    private final long[] newest = new long[BUCKETS];

    /** A ring, by sequence number, of the hash of each event's key. */
    private int[] hashes = new int[16];

    /** A ring of the distance to the previous event of the same bucket, or 0 if there is none. */
    private int[] distances = new int[16];

    /** For each bucket, the number of its events, modulo the length of a run. */
    private final byte[] counts = new byte[BUCKETS];

    /** The documents whose event has completed a run of its bucket. Those with many events are nearly always among them. */
    private final Set<DocumentKey> crowded = new HashSet<>();

    /** The last push's, which the store may not have yet. */
    private PushSettlement settlement = new PushSettlement();

    /** Whether the state of the last {@link #catchUp(Image)} has waiting writes. */
    private boolean hasWaitingWrites;

    private long confirmed;
    private Outbox.Position indexed;

    Unconfirmed(ConnectorFeed feed, Outbox.Position confirmed) {
        this.feed = feed;
        this.confirmed = confirmed.sequence();
        this.indexed = confirmed;
    }

    /** Confirms a push, some of whose events may begin or cease to wait. */
    void confirm(Outbox.Position position, PushSettlement ofPush) {
        settlement = ofPush;
        confirm(position);
    }

    void confirm(Outbox.Position position) {
        if (position.sequence() > confirmed) {
            confirmed = position.sequence();
            backlogs.values().forEach(backlog -> backlog.confirm(confirmed));
            backlogs.values().removeIf(PatchTree::isEmpty);
        }
        if (position.isAfter(indexed)) {
            indexed = position;
        }
    }

    /**
     * Indexes the durable events, and combines those of each document that has many, so that little is left to do under
     * the write lock.
     *
     * @param tables by collection
     */
    void catchUp(Map<String, Table> tables) {
        feed.read(image -> {
            catchUp(image);
            for (DocumentKey key : crowded) {
                Table table = tables.get(key.collection());
                if (table != null) {
                    combine(image, table, key);
                }
            }
            crowded.clear();
            return indexed;
        });
    }

    /** Indexes all events of a state that is at least as new as any earlier one. */
    void catchUp(Image image) {
        hasWaitingWrites = WaitingWrites.of(feed, image).totals().writes() > 0;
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
        DocumentKey key = ConnectorEvent.keyOf(event);
        int hash = hash(key);
        if (++counts[bucket(hash)] == RUN_EVENTS) {
            counts[bucket(hash)] = 0;
            crowded.add(key);
        }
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
        Rebase rebase = Rebase.of(row, patches(image, table, key));
        if (rebase.reason() != Rebase.Reason.EQUALS_ROW) {
            LOG.trace("A document of {} differs from its row: {}", key.collection(), rebase.reason());
        }
        return rebase.fields();
    }

    /** Returns the effects of a document's waiting writes and unconfirmed events, in their order. */
    private List<Patch> patches(Image image, Table table, DocumentKey key) {
        List<Patch> patches = new ArrayList<>();
        if (hasWaitingWrites || settlement.changesWaits()) {
            patches.add(patchOf(table, waiting(image, key)));
        }
        PatchTree backlog = combine(image, table, key);
        if (backlog != null) {
            backlog.collect(confirmed, (after, last) -> read(image, table, key, sequences(key, after, last)), patches);
        }
        List<Long> rest = sequences(key, backlog == null ? confirmed : backlog.last(), newest[bucket(hash(key))]);
        if (!rest.isEmpty()) {
            patches.add(read(image, table, key, rest));
        }
        return patches;
    }

    /**
     * Returns the writes that a document's unconfirmed events bring.
     *
     * @param image the state of the last {@link #catchUp(Image)}
     */
    List<FieldWrite> writes(Image image, DocumentKey key) {
        return eventsOf(image, key).flatMap(event -> event.writes().stream()).toList();
    }

    /** Returns a document's waiting writes and unconfirmed events in their order, and reads them only on demand. */
    Stream<ConnectorEvent> eventsOf(Image image, DocumentKey key) {
        return Stream.concat(
                waiting(image, key), events(image, key, sequences(key, confirmed, newest[bucket(hash(key))])));
    }

    /**
     * Whether {@link #replay} certainly returns a document's row as it is.
     *
     * @param image the state of the last {@link #catchUp(Image)}
     */
    boolean hasNothingFor(Image image, DocumentKey key) {
        return sequences(key, confirmed, newest[bucket(hash(key))]).isEmpty()
                && waiting(image, key).findAny().isEmpty();
    }

    /** Adds each complete run of a document's events to its backlog. Returns null if the document has no backlog. */
    private @Nullable PatchTree combine(Image image, Table table, DocumentKey key) {
        PatchTree backlog = backlogs.get(key);
        if (backlog != null && !backlog.columns().equals(columnNames(table))) {
            backlogs.remove(key);
            backlog = null;
        }
        List<Long> rest = sequences(key, backlog == null ? confirmed : backlog.last(), newest[bucket(hash(key))]);
        for (int end = RUN_EVENTS; end <= rest.size(); end += RUN_EVENTS) {
            List<Long> run = rest.subList(end - RUN_EVENTS, end);
            Patch patch = read(image, table, key, run);
            backlog = backlogs.computeIfAbsent(key, any -> new PatchTree(columnNames(table)));
            backlog.add(run.getFirst(), run.getLast(), patch, confirmed);
        }
        return backlog;
    }

    private static List<String> columnNames(Table table) {
        return table.columns().stream().map(Column::name).toList();
    }

    /** Returns in their order the events that have the key's hash, from after one event to one of the key's bucket. */
    private List<Long> sequences(DocumentKey key, long after, long last) {
        int hash = hash(key);
        List<Long> newestFirst = new ArrayList<>();
        for (long sequence = last; sequence > after; ) {
            if (hashes[slot(sequence)] == hash) {
                newestFirst.add(sequence);
            }
            int distance = distances[slot(sequence)];
            sequence = distance == 0 ? 0 : sequence - distance;
        }
        return newestFirst.reversed();
    }

    private Patch read(Image image, Table table, DocumentKey key, List<Long> sequences) {
        return patchOf(table, events(image, key, sequences));
    }

    private static Patch patchOf(Table table, Stream<ConnectorEvent> events) {
        return events.map(event -> new RowChange(table, event).patch()).reduce(Patch.Members.NONE, Patch::then);
    }

    /** Returns a document's waiting writes, which precede all its events in the feed. */
    private Stream<ConnectorEvent> waiting(Image image, DocumentKey key) {
        return hasWaitingWrites || settlement.changesWaits()
                ? settlement
                        .waitingWritesOf(WaitingWrites.of(feed, image), key)
                        .filter(write -> write.sequence() <= confirmed)
                        .map(WaitingWrite::event)
                : Stream.empty();
    }

    private Stream<ConnectorEvent> events(Image image, DocumentKey key, List<Long> sequences) {
        return sequences.stream()
                .map(sequence -> ConnectorEvent.decode(feed.event(image, sequence - 1)))
                .filter(event -> event.key().equals(key) && RetryMarker.of(event) == null);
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
