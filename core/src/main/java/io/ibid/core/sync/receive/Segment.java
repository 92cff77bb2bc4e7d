package io.ibid.core.sync.receive;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.record.DocumentKey;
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
 * Consecutive entries of one lane: the first ones in memory, the rest spilled to the scratch storage. The loop fills a segment and seals it.
 * After that no entry is added, so other threads may scan it while the loop stages what follows.
 */
final class Segment {
    private static final byte TABLE = 'G';

    private final StagingStorage.Allowance memory;
    private final StagingStorage storage;

    /** The prefix of its keys in the scratch storage. */
    private final long id;

    private final List<Entry> inMemory = new ArrayList<>();
    private long inMemoryBytes;
    private long spilledCount;
    private long bytes;

    /** Null while entries may be added. */
    private @Nullable Seal seal;

    /** Documents that a NEED has requested again; scans skip their entries. Replaced as a whole. */
    private volatile SortedSet<DocumentKey> dropped = Collections.emptySortedSet();

    @SuppressWarnings("ArrayRecordComponent")
    private record Entry(DocumentKey key, byte[] delta) {}

    private record Seal(long readAt, Message.@Nullable Checkpoint checkpoint, BooleanSupplier isFlushed) {}

    Segment(StagingStorage.Allowance memory) {
        this.memory = memory;
        this.storage = memory.storage();
        this.id = storage.newSegmentId();
    }

    /** Whether all segments are sealed, and their writes to the scratch storage have finished. */
    static boolean areFlushed(List<Segment> segments) {
        return segments.stream().allMatch(segment -> segment.seal != null && segment.seal.isFlushed.getAsBoolean());
    }

    long bytes() {
        return bytes;
    }

    /** Fails if the session's memory is used up, or if an earlier entry was spilled. */
    boolean tryAddInMemory(DocumentKey key, byte[] delta) {
        if (spilledCount > 0 || !memory.tryReserve(delta.length)) {
            return false;
        }
        count(delta);
        inMemory.add(new Entry(key, delta));
        inMemoryBytes += delta.length;
        return true;
    }

    /** Adds the entry to a batch, which the caller writes to the scratch storage. */
    void spill(DocumentKey key, byte[] delta, Batch batch) {
        count(delta);
        ByteWriter value = new ByteWriter(delta.length + 64);
        value.text(key.collection()).blob(key.id().bytes()).bytes(delta);
        batch.put(scratchKey(spilledCount++), value.toByteArray());
    }

    private void count(byte[] delta) {
        if (seal != null) {
            throw new AssertionError("an entry was added to the sealed segment " + id);
        }
        bytes += delta.length;
        storage.quota().add(delta.length);
    }

    private byte[] scratchKey(long index) {
        return new ByteWriter(17).u8(TABLE).fixed64(id).fixed64(index).toByteArray();
    }

    /** @param isFlushed tells whether the spilled entries are written */
    void seal(long readAt, Message.@Nullable Checkpoint checkpoint, BooleanSupplier isFlushed) {
        seal = new Seal(readAt, checkpoint, isFlushed);
    }

    /** The sender's commit at which the last entry of this sealed segment was read. */
    long readAt() {
        return Objects.requireNonNull(seal).readAt;
    }

    /** How far the backfill has come with this sealed segment and all before it; null if unknown. */
    Message.@Nullable Checkpoint checkpoint() {
        return Objects.requireNonNull(seal).checkpoint;
    }

    void drop(SortedSet<DocumentKey> documents) {
        SortedSet<DocumentKey> all = new TreeSet<>(dropped);
        all.addAll(documents);
        dropped = Collections.unmodifiableSortedSet(all);
    }

    /** Frees its memory, its quota and its entries in the scratch storage. Called once. */
    void discard() {
        memory.release(inMemoryBytes);
        storage.quota().remove(bytes);
        long next = 0;
        while (next < spilledCount) {
            Batch batch = new Batch();
            long end = next + SyncThreshold.STAGING_REMOVALS.cap(spilledCount - next);
            while (next < end) {
                batch.removeOnce(scratchKey(next++));
            }
            // Entries that cannot be removed are gone at the next start.
            storage.write(batch, failure -> {});
        }
    }

    Scan scan() {
        return new Scan();
    }

    /** One scan of the entries, in the order of their arrival. */
    final class Scan implements AutoCloseable {
        private int nextIndex;
        private @Nullable Snapshot snapshot;
        private @Nullable Cursor cursor;

        IncomingUnit.@Nullable Staged next() {
            IncomingUnit.Staged staged = nextIncludingDropped();
            while (staged != null && dropped.contains(staged.key())) {
                staged = nextIncludingDropped();
            }
            return staged;
        }

        private IncomingUnit.@Nullable Staged nextIncludingDropped() {
            if (nextIndex < inMemory.size()) {
                return get(nextIndex++);
            }
            if (spilledCount == 0) {
                return null;
            }
            if (cursor == null) {
                snapshot = storage.snapshot();
                cursor = snapshot.scan(scratchKey(0), scratchKey(spilledCount), false);
            }
            nextIndex++;
            return cursor.next() ? decode(cursor.value()) : null;
        }

        /** The index of the entry that {@link #next} has returned last. Dropped entries have indexes too. */
        int lastIndex() {
            return nextIndex - 1;
        }

        /** An entry that this scan has reached. */
        IncomingUnit.Staged get(int index) {
            if (index < inMemory.size()) {
                Entry entry = inMemory.get(index);
                return StagedCodec.decode(entry.key, new ByteReader(entry.delta));
            }
            byte[] value = snapshot == null ? null : snapshot.get(scratchKey(index - inMemory.size()));
            return decode(Objects.requireNonNull(value, "the scan has not reached this entry"));
        }

        private static IncomingUnit.Staged decode(byte[] value) {
            ByteReader in = new ByteReader(value);
            DocumentKey key = new DocumentKey(in.text(), DocumentId.ofBytes(in.blob()));
            return StagedCodec.decode(key, in);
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
