package io.ibid.core.storage.sorted;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.TableThreshold;
import java.util.function.Consumer;

/**
 * What a {@link SortedStorage} needs besides its folder. Only the cipher must be the same at each opening.
 *
 * @param memtableBytes the size at which a memtable is flushed, unless the memory budget allows less
 * @param memory the account of {@code MemoryUse.STORE}
 * @param warnings takes a sentence about each repair, and each failure that no caller sees
 */
public record StoreOptions(
        StoreCipher cipher,
        Background background,
        long memtableBytes,
        MemoryAccount memory,
        Consumer<String> warnings) {

    private static final int MEMTABLE_BYTES_MIN = 128 << 10;

    /** Two memtables may take half of the allowance. */
    long memtableLimit() {
        long affordable = Math.max(MEMTABLE_BYTES_MIN, memory.allowanceBytes() / 4);
        return DiskThreshold.MEMTABLE_BYTES.cap(Math.min(memtableBytes, affordable));
    }

    /**
     * For the memtables that only old snapshots keep: four of them, and more where many stores make the memtables
     * small.
     */
    long retainedLimit() {
        return Math.max(memory.allowanceBytes(), memory.shareBytes() / 8);
    }

    long cacheLimit() {
        return TableThreshold.BLOCK_CACHE_BYTES.cap(memory.allowanceBytes() / 2);
    }
}
