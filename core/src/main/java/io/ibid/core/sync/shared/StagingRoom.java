package io.ibid.core.sync.shared;

import io.ibid.core.memory.MemoryAccount;

/** How much of what one link stages may stay in memory: up to a limit of its own, while the budget of the process has room. Loop only. */
public final class StagingRoom {
    private final long bytesMax;
    private final MemoryAccount memory;
    private long bytes;

    StagingRoom(long bytesMax, MemoryAccount memory) {
        this.bytesMax = bytesMax;
        this.memory = memory;
    }

    /** Takes the room if it is there. */
    public boolean take(long more) {
        if (bytes + more > bytesMax || !memory.tryReserve(more)) {
            return false;
        }
        bytes += more;
        return true;
    }

    public void giveBack(long some) {
        bytes -= some;
        memory.release(some);
    }
}
