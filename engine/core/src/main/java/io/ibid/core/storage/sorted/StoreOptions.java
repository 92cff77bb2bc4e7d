package io.ibid.core.storage.sorted;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.storage.BulkSorter;
import io.ibid.core.storage.Memtable;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.threshold.DiskThreshold;
import java.util.function.Consumer;

/**
 * The options of a {@link SortedStorage}. Only the cipher must be the same at each opening.
 *
 * @param memtableBytes the size at which a memtable is flushed, unless the memory budget allows less
 * @param memory the account of {@code MemoryUse.STORE}
 * @param warnings receives a sentence about each repair, and each failure that no caller sees
 */
public record StoreOptions(
        StoreCipher cipher,
        Background background,
        long memtableBytes,
        MemoryAccount memory,
        Consumer<String> warnings) {

    private static final int MEMTABLE_BYTES_MIN = 128 << 10;

    /** Returns the size at which a memtable is flushed. Two memtables may take half of the allowance. */
    long memtableLimit() {
        long affordable = Math.max(MEMTABLE_BYTES_MIN, memory.allowanceBytes() / 4);
        return DiskThreshold.MEMTABLE_BYTES.cap(Math.min(memtableBytes, affordable));
    }

    /** Returns the most memory in which a bulk write sorts. */
    long sortBufferLimit() {
        return Math.min(BulkSorter.BUFFER_BYTES_MAX, Math.max(MEMTABLE_BYTES_MIN, memory.allowanceBytes() / 4));
    }

    /** Whether one memtable takes more than two may ever take. */
    boolean isOversized(Memtable memtable) {
        return memtable.weight() > Math.max(2 * MEMTABLE_BYTES_MIN, memory.shareBytes() / 4);
    }

    /**
     * Returns the limit for the memtables that only old snapshots keep: four memtables, or more if many stores make
     * them small.
     */
    long retainedLimit() {
        return Math.max(memory.allowanceBytes(), memory.shareBytes() / 8);
    }

    long cacheLimit() {
        return DiskThreshold.BLOCK_CACHE_BYTES.cap(memory.allowanceBytes() / 2);
    }
}
