package io.ibid.peer.engine;

import io.ibid.core.memory.MemoryBudget;
import io.ibid.peer.platform.Host;

/** All databases and stores of the process share its heap. */
public final class ProcessMemory {
    public static final MemoryBudget BUDGET = new MemoryBudget(Host.current().budgetedHeapBytes());

    private ProcessMemory() {}
}
