package io.ibid.peer.engine;

import io.ibid.core.memory.MemoryBudget;

/** All databases and stores of the process share its heap. */
public final class ProcessMemory {
    public static final MemoryBudget BUDGET =
            new MemoryBudget(Runtime.getRuntime().maxMemory());

    private ProcessMemory() {}
}
