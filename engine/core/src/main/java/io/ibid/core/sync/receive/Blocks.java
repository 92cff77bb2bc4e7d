package io.ibid.core.sync.receive;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.SavedSegment;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The data of a {@link Segment}: consecutive {@link StagedBlock}s, the first ones in memory and the rest spilled to the
 * scratch storage. Those of an earlier process or a saved backfill are read from the store. Several segments may share them. The loop adds blocks;
 * once it has stopped, other threads may read.
 */
final class Blocks {
    private static final byte TABLE = 'G';

    private final StagingStorage.Allowance memory;
    private final StagingStorage storage;
    /** The prefix of its keys in the scratch storage. */
    private final long id;

    /** Null once the blocks are read from the store. */
    private volatile @Nullable List<Slab.Slice> inMemory;

    private int spilledCount;
    private long bytes;
    private int owners = 1;

    /** How many blocks have a copy in the store: none or all. Those of an earlier process are only there. */
    private int savedCount;

    Blocks(StagingStorage.Allowance memory) {
        this.memory = memory;
        this.storage = memory.storage();
        this.id = storage.newSegmentId();
        this.inMemory = new ArrayList<>(1);
    }

    Blocks(StagingStorage storage, SavedSegment saved) {
        this.memory = storage.newAllowance();
        this.storage = storage;
        this.id = saved.id();
        this.savedCount = saved.blocks();
        this.bytes = saved.bytes();

        storage.quota().add(bytes);
    }

    long id() {
        return id;
    }

    boolean isSaved() {
        return savedCount > 0;
    }

    void markSaved() {
        if (owners == 0) {
            throw new AssertionError("the staged blocks " + id + " are saved after they were freed");
        }
        savedCount = size();
    }

    long bytes() {
        return bytes;
    }

    int size() {
        List<Slab.Slice> slices = inMemory;
        return slices == null ? savedCount : slices.size() + spilledCount;
    }

    /** Leaves the memory to later blocks, which then need not spill. The store must have all blocks. */
    void releaseMemory() {
        if (!isSaved()) {
            throw new AssertionError("the staged blocks " + id + " leave the memory although they are not saved");
        }
        releaseSlices();
    }

    private void releaseSlices() {
        List<Slab.Slice> slices = inMemory;
        inMemory = null;
        for (int i = 0; slices != null && i < slices.size(); i++) {
            memory.release(slices.get(i));
        }
    }

    /**
     * @param spill returns the batch that the caller writes to the scratch storage; called if the session's memory is
     *     used up
     */
    void add(byte[] block, Supplier<Batch> spill) {
        List<Slab.Slice> slices = inMemory;
        if (owners != 1 || isSaved() || slices == null) {
            throw new AssertionError("the staged blocks " + id + " grow although they are shared, saved or freed");
        }
        bytes += block.length;
        storage.quota().add(block.length);
        Slab.Slice kept = spilledCount == 0 ? memory.tryKeep(block) : null;
        if (kept != null) {
            slices.add(kept);
        } else {
            spill.get().put(scratchKey(spilledCount++), block);
        }
    }

    private byte[] scratchKey(long index) {
        return new ByteWriter(17).u8(TABLE).fixed64(id).fixed64(index).toByteArray();
    }

    byte[] read(int number) {
        List<Slab.Slice> slices = inMemory;
        if (slices == null) {
            return storage.readSaved(id, number);
        }
        if (number < slices.size()) {
            return slices.get(number).read();
        }
        try (Snapshot snapshot = storage.snapshot()) {
            return Objects.requireNonNull(
                    snapshot.get(scratchKey(number - slices.size())),
                    "a staged block is missing in the scratch storage");
        }
    }

    /** Returns whether the blocks have more than one owner. */
    boolean isShared() {
        return owners > 1;
    }

    void retain() {
        if (owners == 0) {
            throw new AssertionError("the staged blocks " + id + " are shared after they were freed");
        }
        owners++;
    }

    /** Releases one owner's share. The last owner frees the memory, the quota and the entries in both storages. */
    void release() {
        if (--owners < 0) {
            throw new AssertionError("the staged blocks " + id + " were released once too often");
        }
        if (owners > 0) {
            return;
        }
        releaseSlices();
        storage.quota().remove(bytes);
        if (isSaved()) {
            storage.removeSaved(SavedSegment.removals(id, savedCount));
        }
        for (long index = 0; index < spilledCount; index++) {
            storage.remove(scratchKey(index));
        }
    }
}
