package io.ibid.core.store.change;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.threshold.StoreThreshold;

/** The memory reservation of a growing write: a transaction, or the batch of a commit. Guarded by the write lock. */
public final class WriteMemory {

    private final MemoryAccount account;
    private final long bytesMax;
    private long reservedBytes;

    public WriteMemory(MemoryAccount account, long bytesMax) {
        this.account = account;
        this.bytesMax = bytesMax;
    }

    public long bytesMax() {
        return bytesMax;
    }

    /**
     * Tries to grow the reservation to this total, and returns whether that succeeded. The memory stays reserved until
     * {@link #release}.
     */
    public boolean holds(long bytes) {
        if (bytes > bytesMax) {
            return false;
        }
        if (bytes <= reservedBytes || !StoreThreshold.UNRESERVED_WRITE_BYTES.isExceededBy(bytes)) {
            return true;
        }
        long wanted = Math.min(bytesMax, bytes + bytes / 4);
        if (!account.tryReserve(wanted - reservedBytes)) {
            return false;
        }
        reservedBytes = wanted;
        return true;
    }

    public void release() {
        if (reservedBytes > 0) {
            account.release(reservedBytes);
            reservedBytes = 0;
        }
    }
}
