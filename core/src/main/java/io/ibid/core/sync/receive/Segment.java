package io.ibid.core.sync.receive;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.shared.Scratch;
import io.ibid.core.sync.shared.StagingRoom;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What came between two CUTs: the first part in memory, the rest in scratch. Filled on the loop; once sealed nothing changes it, so the
 * holder of the writer turn may walk it while the loop stages what comes next.
 */
final class Segment {
    private static final byte TABLE = 'G';

    private final long area;
    private final StagingRoom room;
    private final List<Kept> kept = new ArrayList<>();
    private long bytes;
    private long keptBytes;
    private long spilled;
    private long readAt;
    private Message.@Nullable Milestone reached;
    private @Nullable BooleanSupplier written;
    /** Documents that come again: their entries here do not count. Replaced as a whole. */
    private volatile SortedSet<DocumentKey> refused = Collections.emptySortedSet();

    @SuppressWarnings("ArrayRecordComponent")
    private record Kept(DocumentKey key, byte[] delta) {}

    /**
     * @param area a number of its own, under which its part in scratch stands
     */
    Segment(long area, StagingRoom room) {
        this.area = area;
        this.room = room;
    }

    long bytes() {
        return bytes;
    }

    /**
     * Nothing is added any more.
     *
     * @param at the supplier's commit at which it was read
     * @param far how far the supplier was with it; null when that was not said
     * @param hasGotThere whether its part in scratch has been written
     */
    void seal(long at, Message.@Nullable Milestone far, BooleanSupplier hasGotThere) {
        readAt = at;
        reached = far;
        written = hasGotThere;
    }

    long readAt() {
        return readAt;
    }

    /** How far the supplier was with it and all before it. */
    Message.@Nullable Milestone reached() {
        return reached;
    }

    void refuse(SortedSet<DocumentKey> documents) {
        SortedSet<DocumentKey> all = new TreeSet<>(refused);
        all.addAll(documents);
        refused = Collections.unmodifiableSortedSet(all);
    }

    /** Sealed, and all of it is where it stays. */
    boolean isSettled() {
        return written != null && written.getAsBoolean();
    }

    /** Keeps the entry in memory, if there is room and it does not come behind entries in scratch. */
    boolean keep(DocumentKey key, byte[] delta) {
        requireOpen();
        if (spilled > 0 || !room.take(delta.length)) {
            return false;
        }
        kept.add(new Kept(key, delta));
        bytes += delta.length;
        keptBytes += delta.length;
        return true;
    }

    /** The key and value under which the entry must be put to scratch. */
    KeyValue spill(DocumentKey key, byte[] delta) {
        requireOpen();
        byte[] place = place(spilled);
        spilled++;
        bytes += delta.length;
        ByteWriter value = new ByteWriter(delta.length + 64);
        value.text(key.collection()).blob(key.id().bytes()).bytes(delta);
        return new KeyValue(place, value.toByteArray());
    }

    @SuppressWarnings("ArrayRecordComponent")
    record KeyValue(byte[] key, byte[] value) {}

    byte[] place(long number) {
        return new ByteWriter(17).u8(TABLE).fixed64(area).fixed64(number).toByteArray();
    }

    /** Nobody needs it any more. */
    void discard(Scratch scratch) {
        room.giveBack(keptBytes);
        scratch.quota().giveBack(bytes);
        long next = 0;
        while (next < spilled) {
            Batch batch = new Batch();
            long end = next + SyncThreshold.STAGING_REMOVALS.cap(spilled - next);
            while (next < end) {
                batch.removeOnce(place(next++));
            }
            // What cannot be removed is gone at the next start.
            scratch.write(batch, failure -> {});
        }
    }

    private void requireOpen() {
        if (written != null) {
            throw new AssertionError("an entry for a sealed segment");
        }
    }

    Walk walk(Storage scratch) {
        return new Walk(scratch);
    }

    /** One walk, in the order of arrival. */
    final class Walk implements AutoCloseable {
        private final Storage scratch;
        private int at;
        private @Nullable Snapshot snapshot;
        private @Nullable Cursor cursor;

        private Walk(Storage scratch) {
            this.scratch = scratch;
        }

        IncomingUnit.@Nullable Staged next() {
            IncomingUnit.Staged staged = nextOfAll();
            while (staged != null && refused.contains(staged.key())) {
                staged = nextOfAll();
            }
            return staged;
        }

        private IncomingUnit.@Nullable Staged nextOfAll() {
            if (at < kept.size()) {
                return again(at++);
            }
            if (spilled == 0) {
                return null;
            }
            if (cursor == null) {
                snapshot = scratch.snapshot();
                cursor = snapshot.scan(place(0), place(spilled), false);
            }
            at++;
            return cursor.next() ? read(cursor.value()) : null;
        }

        /** Of the entry given last; those that were refused count too. */
        int number() {
            return at - 1;
        }

        /** An entry that this walk has reached. */
        IncomingUnit.Staged again(int number) {
            if (number < kept.size()) {
                Kept entry = kept.get(number);
                return new IncomingUnit.Staged(entry.key(), DeltaCodec.decode(entry.delta()));
            }
            byte[] value = snapshot == null ? null : snapshot.get(place(number - kept.size()));
            return read(Objects.requireNonNull(value, "an entry that the walk has not reached"));
        }

        private IncomingUnit.Staged read(byte[] value) {
            ByteReader in = new ByteReader(value);
            DocumentKey key = new DocumentKey(in.text(), DocumentId.ofBytes(in.blob()));
            Delta delta = DeltaCodec.read(in);
            in.expectEnd();
            return new IncomingUnit.Staged(key, delta);
        }

        @Override
        public void close() {
            if (cursor != null) {
                cursor.close();
            }
            if (snapshot != null) {
                snapshot.close();
            }
        }
    }
}
