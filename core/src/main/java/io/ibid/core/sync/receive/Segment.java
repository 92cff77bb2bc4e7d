package io.ibid.core.sync.receive;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive {@link StagedBlock}s of one lane: the first ones in memory, the rest spilled to the scratch storage. The loop fills a segment and seals it.
 * After that no entry is added, so other threads may scan it while the loop stages what follows.
 */
final class Segment {
    private static final byte TABLE = 'G';

    private final StagingStorage.Allowance memory;
    private final StagingStorage storage;

    /** The prefix of its keys in the scratch storage. */
    private final long id;

    private final List<byte[]> inMemory = new ArrayList<>();
    private long inMemoryBytes;
    private long spilledCount;
    private long bytes;

    /** Null while entries may be added. */
    private @Nullable Seal seal;

    /** Documents that a NEED has requested again; scans skip their entries. Replaced as a whole. */
    private volatile SortedSet<DocumentKey> dropped = Collections.emptySortedSet();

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

    /** Fails if the session's memory is used up, or if an earlier block was spilled. */
    boolean tryAddInMemory(byte[] block) {
        if (spilledCount > 0 || !memory.tryReserve(block.length)) {
            return false;
        }
        count(block);
        inMemory.add(block);
        inMemoryBytes += block.length;
        return true;
    }

    /** Adds the block to a batch, which the caller writes to the scratch storage. */
    void spill(byte[] block, Batch batch) {
        count(block);
        batch.put(scratchKey(spilledCount++), block);
    }

    private void count(byte[] block) {
        if (seal != null) {
            throw new AssertionError("an entry was added to the sealed segment " + id);
        }
        bytes += block.length;
        storage.quota().add(block.length);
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
        /** The number of each block that the scan has reached, by the index of its first entry. */
        private final TreeMap<Integer, Integer> reached = new TreeMap<>();

        private int nextIndex;
        private @Nullable Snapshot snapshot;

        /** The block that holds the last entry, and the index of its first one. */
        private @Nullable StagedBlock block;

        private int blockStart;

        /** Likewise the block that {@link #get} has read last. */
        private @Nullable StagedBlock earlier;

        private int earlierStart;

        IncomingUnit.@Nullable Staged next() {
            IncomingUnit.Staged staged = nextIncludingDropped();
            while (staged != null && dropped.contains(staged.key())) {
                staged = nextIncludingDropped();
            }
            return staged;
        }

        private IncomingUnit.@Nullable Staged nextIncludingDropped() {
            if (block == null || nextIndex == blockStart + block.size()) {
                int number = reached.size();
                if (number == inMemory.size() + spilledCount) {
                    return null;
                }
                block = read(number);
                blockStart = nextIndex;
                reached.put(blockStart, number);
            }
            return block.get(nextIndex++ - blockStart);
        }

        private StagedBlock read(int number) {
            if (number < inMemory.size()) {
                return new StagedBlock(inMemory.get(number));
            }
            if (snapshot == null) {
                snapshot = storage.snapshot();
            }
            byte[] spilled = snapshot.get(scratchKey(number - inMemory.size()));
            return new StagedBlock(Objects.requireNonNull(spilled, "a staged block is missing in the scratch storage"));
        }

        /** The index of the entry that {@link #next} has returned last. Dropped entries have indexes too. */
        int lastIndex() {
            return nextIndex - 1;
        }

        /** An entry that this scan has reached. */
        IncomingUnit.Staged get(int index) {
            Map.Entry<Integer, Integer> start = reached.floorEntry(index);
            if (earlier == null || earlierStart != start.getKey()) {
                earlier = read(start.getValue());
                earlierStart = start.getKey();
            }
            return earlier.get(index - earlierStart);
        }

        @Override
        public void close() {
            if (snapshot != null) {
                snapshot.close();
            }
        }
    }
}
