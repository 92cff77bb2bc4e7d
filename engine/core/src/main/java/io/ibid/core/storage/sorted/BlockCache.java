package io.ibid.core.storage.sorted;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the blocks that tables keep in memory, and evicts by the CLOCK algorithm. A table has a slot for each of its
 * blocks, so a hit takes no lock. Indexes and filters go before data, because every lookup needs them. Thread-safe.
 */
final class BlockCache {
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    /**
     * A full cache admits one in this many data blocks. Otherwise reads of much more than it holds would replace all
     * blocks for nothing.
     */
    private static final int ADMISSION_INTERVAL = 16;

    /** Indexes and filters leave one part in this many to data. */
    private static final int DATA_SHARE = 8;

    /** A cached block. Readers find it in its slot without synchronization, which its final fields allow. */
    static final class Entry {
        private final @Nullable Entry[] slots;
        private final int slot;
        private final byte[] bytes;
        private boolean isUsed;

        private Entry(@Nullable Entry[] slots, int slot, byte[] bytes) {
            this.slots = slots;
            this.slot = slot;
            this.bytes = bytes;
        }
    }

    private final class Clock {
        private final Deque<Entry> entries = new ArrayDeque<>();
        private long bytes;

        void add(Entry entry) {
            entries.add(entry);
            entry.slots[entry.slot] = entry;
            count(entry, 1);
        }

        void evict() {
            Entry entry = entries.remove();
            for (int left = entries.size(); entry.isUsed && left > 0; left--) {
                entry.isUsed = false;
                entries.add(entry);
                entry = entries.remove();
            }
            drop(entry);
        }

        void evictAll(@Nullable Entry[] slots) {
            for (int left = entries.size(); left > 0; left--) {
                Entry entry = entries.remove();
                if (entry.slots == slots) {
                    drop(entry);
                } else {
                    entries.add(entry);
                }
            }
        }

        private void drop(Entry entry) {
            entry.slots[entry.slot] = null;
            count(entry, -1);
        }

        private void count(Entry entry, long sign) {
            long change = sign * (entry.bytes.length + ENTRY_OVERHEAD_BYTES);
            bytes += change;
            options.memory().reserve(change);
        }
    }

    private final StoreOptions options;
    private final Clock data = new Clock();
    private final Clock metadata = new Clock();
    private volatile boolean isFull;

    /** Several threads count at once; a lost count does no harm. */
    private int misses;

    BlockCache(StoreOptions options) {
        this.options = options;
    }

    static byte @Nullable [] get(@Nullable Entry[] slots, int slot) {
        Entry entry = slots[slot];
        if (entry == null) {
            return null;
        }
        if (!entry.isUsed) {
            entry.isUsed = true;
        }
        return entry.bytes;
    }

    /** Whether a data block that a lookup has missed should be added. */
    boolean admits(Frame frame) {
        return !frame.isLarge() && (!isFull || ++misses % ADMISSION_INTERVAL == 0);
    }

    synchronized void add(@Nullable Entry[] slots, int slot, byte[] bytes, boolean isData) {
        if (slots[slot] != null) {
            return;
        }
        (isData ? data : metadata).add(new Entry(slots, slot, bytes));
        trim();
    }

    /** Evicts the blocks that the budget no longer allows. */
    synchronized void trim() {
        long limit = options.cacheLimit();
        isFull = data.bytes + metadata.bytes > limit - limit / 16;
        evictDownTo(limit);
    }

    synchronized void clear() {
        isFull = false;
        evictDownTo(0);
    }

    private void evictDownTo(long limit) {
        while (data.bytes + metadata.bytes > limit) {
            (data.bytes > limit / DATA_SHARE ? data : metadata).evict();
        }
    }

    /** Drops the blocks of a table. */
    synchronized void evictAll(@Nullable Entry[] slots) {
        data.evictAll(slots);
        metadata.evictAll(slots);
    }
}
