package io.ibid.postgres.waiting;

import io.ibid.core.storage.Cursor;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.store.ConnectorEntries;
import io.ibid.postgres.store.ConnectorEntries.Kind;
import io.ibid.postgres.store.ConnectorFeed;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link WaitingWrite}s of a connector in one state of the store. They change only in the batch that confirms a push,
 * so each event is either pending in the feed, waiting here, or settled. Valid as long as its image.
 */
public record WaitingWrites(ConnectorEntries keys, Image image) {
    /** Has the writes that are {@linkplain WaitingWrite#isRefused refused}. No event waits behind them for that. */
    private static final UUID REFUSED = new UUID(0, 0);

    private static final byte[] EMPTY = {};

    public record Totals(long writes, long bytes) {
        boolean exceedLimit() {
            return WaitThreshold.CONNECTOR_WAITING_WRITES.isExceededBy(writes)
                    || WaitThreshold.CONNECTOR_WAITING_BYTES.isExceededBy(bytes);
        }

        /** Leaves out the attribution, as release 0.6.0 does, which may settle the write during a rolling upgrade. */
        Totals plus(int sign, ConnectorEvent event) {
            return new Totals(writes + sign, bytes + sign * WaitingWrite.sizeOf(event.withAttribution(null)));
        }
    }

    public static WaitingWrites of(ConnectorFeed feed, Image image) {
        return new WaitingWrites(feed.entries(), image);
    }

    /** Reads the newest durable state. */
    public static <T> T read(ConnectorFeed feed, Function<WaitingWrites, T> reading) {
        return feed.read(image -> reading.apply(of(feed, image)));
    }

    public static @Nullable WaitingWrite findPublished(ConnectorFeed feed, long sequence) {
        return read(feed, waiting -> Optional.ofNullable(waiting.find(sequence)))
                .orElse(null);
    }

    public Totals totals() {
        ByteReader in = ConnectorEntries.get(image, keys.key(Kind.TOTALS).toByteArray());
        return in == null ? new Totals(0, 0) : new Totals(in.varint(), in.varint());
    }

    public @Nullable WaitingWrite find(long sequence) {
        ByteReader in = ConnectorEntries.get(image, keys.key(Kind.WAITING, sequence));
        return in == null ? null : WaitingWrite.decode(sequence, in);
    }

    /** Passes on the writes after a sequence number in their order, until the visitor returns false. */
    void scanAfter(long sequence, Predicate<WaitingWrite> visitor) {
        try (Cursor cursor =
                ConnectorEntries.scanAfter(image, keys.key(Kind.WAITING).toByteArray(), sequence)) {
            boolean continues = true;
            while (continues && cursor.next()) {
                continues = visitor.test(WaitingWrite.decode(
                        ConnectorEntries.sequenceOf(cursor.key()), ConnectorEntries.value(cursor.value())));
            }
        }
    }

    /** Returns the sequence number of a queue's first write after the given one, or 0 if there is none. */
    long nextIn(UUID queue, long sequence) {
        return next(queueKey(queue).toByteArray(), sequence);
    }

    /** Returns the sequence number of the first write after the given one, or 0 if there is none. */
    public long next(long sequence) {
        return next(keys.key(Kind.WAITING).toByteArray(), sequence);
    }

    private long next(byte[] prefix, long sequence) {
        try (Cursor cursor = ConnectorEntries.scanAfter(image, prefix, sequence)) {
            return cursor.next() ? ConnectorEntries.sequenceOf(cursor.key()) : 0;
        }
    }

    /** Returns the sequence numbers of a document's writes in their order. */
    public List<Long> sequencesOf(DocumentKey key) {
        return sequences(queueKey(WaitingWrite.queueOf(key)).toByteArray());
    }

    public List<Long> sequences() {
        return sequences(keys.key(Kind.WAITING).toByteArray());
    }

    private List<Long> sequences(byte[] prefix) {
        List<Long> sequences = new ArrayList<>();
        try (Cursor cursor = ConnectorEntries.scanAfter(image, prefix, 0)) {
            while (cursor.next()) {
                sequences.add(ConnectorEntries.sequenceOf(cursor.key()));
            }
        }
        return sequences;
    }

    public @Nullable WaitingWrite oldestRefused() {
        return find(nextIn(REFUSED, 0));
    }

    public boolean contains(long sequence) {
        return image.snapshot().get(keys.key(Kind.WAITING, sequence)) != null;
    }

    boolean isEnded(long sequence) {
        return image.snapshot().get(keys.key(Kind.ENDED, sequence)) != null;
    }

    /** Returns the entry that makes the next attempt of a write its last. */
    public SidePut ending(long sequence) {
        return new SidePut(keys.key(Kind.ENDED, sequence), EMPTY);
    }

    /** Returns the entries that store or replace some writes, and remove others. */
    List<SidePut> changing(Collection<WaitingWrite> stored, Collection<WaitingWrite> removed) {
        List<SidePut> puts = new ArrayList<>();
        Totals totals = totals();
        for (WaitingWrite write : stored) {
            totals = contains(write.sequence()) ? totals : totals.plus(1, write.event());
            puts.add(new SidePut(keys.key(Kind.WAITING, write.sequence()), write.encode()));
            write.queues().forEach(queue -> puts.add(queued(queue, write, true)));
            puts.add(queued(REFUSED, write, write.isRefused()));
        }
        for (WaitingWrite write : removed) {
            if (!contains(write.sequence())) {
                throw new AssertionError("the write " + write.sequence() + " is settled, but does not wait");
            }
            totals = totals.plus(-1, write.event());
            puts.add(new SidePut(keys.key(Kind.WAITING, write.sequence()), null));
            puts.add(new SidePut(keys.key(Kind.ENDED, write.sequence()), null));
            write.queues().forEach(queue -> puts.add(queued(queue, write, false)));
            puts.add(queued(REFUSED, write, false));
        }
        if (totals.writes() < 0 || (totals.writes() == 0) != (totals.bytes() == 0)) {
            throw new AssertionError("the waiting writes do not add up: " + totals);
        }
        byte[] sum = new ByteWriter(16)
                .varint(totals.writes())
                .varint(totals.bytes())
                .toByteArray();
        puts.add(new SidePut(keys.key(Kind.TOTALS).toByteArray(), totals.writes() == 0 ? null : sum));
        return puts;
    }

    private SidePut queued(UUID queue, WaitingWrite write, boolean isQueued) {
        return new SidePut(queueKey(queue).fixed64(write.sequence()).toByteArray(), isQueued ? EMPTY : null);
    }

    private ByteWriter queueKey(UUID queue) {
        return keys.key(Kind.QUEUED).fixed64(queue.getMostSignificantBits()).fixed64(queue.getLeastSignificantBits());
    }
}
