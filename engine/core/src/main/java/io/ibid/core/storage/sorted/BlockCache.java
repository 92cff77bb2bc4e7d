package io.ibid.core.storage.sorted;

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

    /** An eviction passes over at most this many used blocks, so that a large cache holds its lock no longer. */
    private static final int SPARED_MAX = 4_096;

    /** A cached block. Readers find it in its slot without synchronization, which its final fields allow. */
    static final class Entry {
        private final @Nullable Entry[] slots;
        private final int slot;
        private final byte[] bytes;
        private final boolean isData;
        private boolean isUsed;

        // The neighbours in its clock, which is a ring. Guarded by the cache.
        private Entry older = this;
        private Entry newer = this;

        private Entry(@Nullable Entry[] slots, int slot, byte[] bytes, boolean isData) {
            this.slots = slots;
            this.slot = slot;
            this.bytes = bytes;
            this.isData = isData;
        }

        private void linkBefore(Entry next) {
            older = next.older;
            newer = next;
            older.newer = this;
            next.older = this;
        }

        private void unlink() {
            older.newer = newer;
            newer.older = older;
        }
    }

    private final class Clock {
        /** Stands between the newest entry and the oldest. */
        private final Entry hand = new Entry(new Entry[0], 0, new byte[0], false);

        private long bytes;

        void add(Entry entry) {
            entry.linkBefore(hand);
            entry.slots[entry.slot] = entry;
            count(entry, 1);
        }

        void evict() {
            for (int spared = 0; hand.newer.isUsed && spared < SPARED_MAX; spared++) {
                Entry used = hand.newer;
                used.isUsed = false;
                used.unlink();
                used.linkBefore(hand);
            }
            drop(hand.newer);
        }

        void drop(Entry entry) {
            entry.unlink();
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
        (isData ? data : metadata).add(new Entry(slots, slot, bytes, isData));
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
        for (Entry entry : slots) {
            if (entry != null) {
                (entry.isData ? data : metadata).drop(entry);
            }
        }
    }
}
