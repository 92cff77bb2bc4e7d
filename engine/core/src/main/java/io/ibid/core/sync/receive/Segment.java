package io.ibid.core.sync.receive;

import io.ibid.core.storage.Batch;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.ContentHash;
import io.ibid.core.sync.wire.Message;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive entries of one lane, or the bytes of an entry that has arrived in part. The loop fills a segment and
 * seals it. After that nothing is added, so other threads may scan it while the loop stages what follows.
 */
final class Segment {
    private sealed interface Phase {}

    /** Entries may be added. */
    private record Filling() implements Phase {}

    private record Sealed(long readAt, Message.@Nullable LaneCheckpoint checkpoint, BooleanSupplier isFlushed)
            implements Phase {}

    /** The segment has released its share of the blocks. */
    private record Discarded() implements Phase {}

    private static final Phase FILLING = new Filling();
    private static final Phase DISCARDED = new Discarded();

    private final Blocks blocks;
    private final boolean isPartialEntry;

    private Phase phase = FILLING;
    /** The documents that each NEED has requested again; scans skip their entries. The list is replaced on change. */
    private volatile List<Set<DocumentKey>> dropped = List.of();
    /** Null until a session has offered the segment. */
    private volatile Message.@Nullable Run run;

    /** The baseline of the scan that has brought the entries; 0 for none. */
    private volatile long baseline;

    Segment(Blocks blocks, boolean isPartialEntry) {
        this.blocks = blocks;
        this.isPartialEntry = isPartialEntry;
    }

    /** Returns another sealed segment of the same data, with no entry dropped. Each of the two must be discarded. */
    Segment share() {
        Sealed sealed = sealed();
        Segment shared = new Segment(blocks, isPartialEntry);
        blocks.retain();
        shared.phase = sealed;
        shared.run = run;
        shared.baseline = baseline;
        return shared;
    }

    /** Returns whether this segment brings all entries of the other. */
    boolean includes(Segment other) {
        return blocks == other.blocks && dropped.isEmpty();
    }

    Blocks blocks() {
        return blocks;
    }

    /** Returns whether all segments are sealed, and their writes to the scratch storage have finished. */
    static boolean areFlushed(List<Segment> segments) {
        return segments.stream().allMatch(Segment::isFlushed);
    }

    boolean isFlushed() {
        return phase instanceof Sealed sealed && sealed.isFlushed.getAsBoolean();
    }

    long bytes() {
        return blocks.bytes();
    }

    void add(byte[] block, Supplier<Batch> spill) {
        if (!(phase instanceof Filling)) {
            throw new AssertionError("a block is added too late to " + this);
        }
        blocks.add(block, spill);
    }

    /** @param isFlushed returns whether the spilled entries are written */
    void seal(long readAt, Message.@Nullable LaneCheckpoint checkpoint, BooleanSupplier isFlushed) {
        if (phase instanceof Discarded) {
            throw new AssertionError(this + " is staged again");
        }
        phase = new Sealed(readAt, checkpoint, isFlushed);
        if (checkpoint != null && checkpoint.baseline() != 0) {
            baseline = checkpoint.baseline();
        }
    }

    /** Seals a segment that an earlier process has saved. */
    void sealSaved(long savedBaseline) {
        seal(0, null, () -> true);
        baseline = savedBaseline;
    }

    long baseline() {
        return baseline;
    }

    /** Returns the sender's commit at which the last entry of this sealed segment was read. */
    long readAt() {
        return sealed().readAt;
    }

    /** Returns how far the lane has come with this sealed segment and all before it; null if unknown. */
    Message.@Nullable LaneCheckpoint checkpoint() {
        return sealed().checkpoint;
    }

    private Sealed sealed() {
        if (phase instanceof Sealed sealed) {
            return sealed;
        }
        throw new AssertionError(this + " is not sealed");
    }

    void drop(Set<DocumentKey> documents) {
        dropped = Stream.concat(dropped.stream(), Stream.of(documents)).toList();
    }

    private boolean isDropped(DocumentKey key) {
        for (Set<DocumentKey> documents : dropped) {
            if (documents.contains(key)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Releases the segment's blocks. Must be called exactly once. An owner drops its reference first, because a full
     * heap may abort this call, and the end of the session then discards all that the owner still has.
     */
    void discard() {
        if (phase instanceof Discarded) {
            throw new AssertionError(this + " is discarded twice");
        }
        phase = DISCARDED;
        blocks.release();
    }

    boolean isPartialEntry() {
        return isPartialEntry;
    }

    /** Reads the bytes of a partial entry. Off the loop. */
    byte[] partialEntry() {
        return blocks.read(0);
    }

    /** Names all its entries for STAGED. Off the loop. */
    Message.Run run() {
        Message.Run known = run;
        if (known == null) {
            Scan scan = scan();
            ContentHash.OfEntries hash = new ContentHash.OfEntries();
            for (IncomingUnit.Staged entry = scan.nextIncludingDropped();
                    entry != null;
                    entry = scan.nextIncludingDropped()) {
                hash.add(entry.key(), entry.delta(), entry.signature() != null);
            }
            IncomingUnit.Staged first = scan.get(0);
            known = new Message.Run(ContentHash.ofVersion(first.key(), first.vv()), scan.nextIndex, hash.finish());
            run = known;
        }
        return known;
    }

    Scan scan() {
        return new Scan();
    }

    @Override
    public String toString() {
        return "segment " + blocks.id() + " (" + phase.getClass().getSimpleName() + ", " + bytes() + " bytes)";
    }

    /** One scan of the entries, in the order of their arrival. */
    final class Scan {
        /** The number of each block that the scan has reached, by the index of its first entry. */
        private final TreeMap<Integer, Integer> reached = new TreeMap<>();

        private int nextIndex;

        /** The block that holds the last entry, and the index of its first one. */
        private @Nullable StagedBlock block;

        private int blockStart;

        /** The block that {@link #get} has read last, and the index of its first entry. */
        private @Nullable StagedBlock earlier;

        private int earlierStart;

        IncomingUnit.@Nullable Staged next() {
            IncomingUnit.Staged staged = nextIncludingDropped();
            while (staged != null && isDropped(staged.key())) {
                staged = nextIncludingDropped();
            }
            return staged;
        }

        private IncomingUnit.@Nullable Staged nextIncludingDropped() {
            if (block == null || nextIndex == blockStart + block.size()) {
                int number = reached.size();
                if (number == blocks.size()) {
                    block = null;
                    return null;
                }
                block = new StagedBlock(blocks.read(number));
                blockStart = nextIndex;
                reached.put(blockStart, number);
            }
            return block.get(nextIndex++ - blockStart);
        }

        /** Returns the index of the entry that {@link #next} has returned last. Dropped entries have indexes too. */
        int lastIndex() {
            return nextIndex - 1;
        }

        /** Returns an entry that this scan has reached. */
        IncomingUnit.Staged get(int index) {
            Map.Entry<Integer, Integer> start = reached.floorEntry(index);
            if (earlier == null || earlierStart != start.getKey()) {
                earlier = new StagedBlock(blocks.read(start.getValue()));
                earlierStart = start.getKey();
            }
            return earlier.get(index - earlierStart);
        }

        /** Frees the block that {@link #get} has read. */
        void releaseEarlier() {
            earlier = null;
        }
    }
}
