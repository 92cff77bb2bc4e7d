package io.ibid.core.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes that one database keeps for one {@link MemoryUse}. Once the database is closed, nothing is counted.
 * Thread-safe.
 */
public final class MemoryAccount {
    private static final long CLOSED = Long.MIN_VALUE;

    private final MemoryBudget budget;
    private final MemoryUse use;
    private final AtomicLong usedBytes = new AtomicLong();
    private volatile Runnable emptyCache = () -> {};

    MemoryAccount(MemoryBudget budget, MemoryUse use) {
        this.budget = budget;
        this.use = use;
    }

    /** Reserves bytes if the budget has them. The caller releases them when it no longer keeps them. */
    public boolean tryReserve(long bytes) {
        reserve(bytes);
        if (bytes > 0 && budget.freeBytes(use) < 0) {
            release(bytes);
            return false;
        }
        return true;
    }

    /**
     * Reserves bytes unless all databases together would then keep more than the limit for this use, whatever they keep
     * for others.
     */
    public boolean tryReserveUpTo(long bytes, long limitBytes) {
        reserve(bytes);
        if (budget.usedBytes(use) > limitBytes) {
            release(bytes);
            return false;
        }
        return true;
    }

    /**
     * Reserves bytes even beyond the budget: for data that must be kept in any case, or that a setting bounds. Other
     * work then gets less.
     */
    public void reserve(long bytes) {
        long before;
        do {
            before = usedBytes.get();
            if (before == CLOSED) {
                return;
            }
        } while (!usedBytes.compareAndSet(before, before + bytes));
        budget.accountChanged(use, before, before + bytes);
    }

    public void release(long bytes) {
        reserve(-bytes);
    }

    /** Reports the whole size of a cache that is the only user of this account. */
    public void set(long bytes) {
        long before;
        do {
            before = usedBytes.get();
            if (before == CLOSED || before == bytes) {
                return;
            }
        } while (!usedBytes.compareAndSet(before, bytes));
        budget.accountChanged(use, before, bytes);
    }

    /**
     * Returns how large a cache may be now. It may grow into the free memory, up to half of the share. It may always
     * have an equal part of the share, so a database that opens late is not starved; the other databases' caches shrink
     * when they are next changed.
     */
    public long allowanceBytes() {
        long share = shareBytes();
        long equalPart = share / Math.max(1, budget.holders(use));
        return Math.min(share / 2, Math.max(equalPart, usedBytes() + budget.freeBytes(use)));
    }

    /**
     * Returns the most that all databases together may keep for this use. Constant, so it suits the sizing of batches.
     */
    public long shareBytes() {
        return budget.shareBytes(use);
    }

    /** Returns how much {@link #tryReserve} would grant now. */
    public long freeBytes() {
        return Math.max(0, budget.freeBytes(use));
    }

    /** Returns what all databases together keep for this use. */
    public long usedBytesOfAll() {
        return budget.usedBytes(use);
    }

    public long usedBytes() {
        long bytes = usedBytes.get();
        return bytes == CLOSED ? 0 : bytes;
    }

    /**
     * Adds a listener that runs when any store overdraws the share of all stores, so that an idle one can shrink. It
     * must not block.
     */
    public void addOverdraftListener(Runnable listener) {
        budget.overdraftListeners.add(listener);
    }

    public void removeOverdraftListener(Runnable listener) {
        budget.overdraftListeners.remove(listener);
    }

    /** Sets the task that {@link MemoryBudget#emptyCaches} runs for this account, on any thread. */
    public void registerCache(Runnable empty) {
        unregisterCache();
        emptyCache = empty;
        budget.caches.add(empty);
    }

    public void unregisterCache() {
        budget.caches.remove(emptyCache);
    }

    void close() {
        unregisterCache();
        budget.accountChanged(use, usedBytes.getAndSet(CLOSED), 0);
    }
}
