package io.ibid.core.memory;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/** The accounts through which one database draws on the {@link MemoryBudget} of its process. Thread-safe. */
public final class MemoryAccounts implements AutoCloseable {
    private final MemoryBudget budget;
    private final Map<MemoryUse, MemoryAccount> accounts = new EnumMap<>(MemoryUse.class);
    private final AtomicBoolean closed = new AtomicBoolean();

    MemoryAccounts(MemoryBudget budget) {
        this.budget = budget;
        for (MemoryUse use : MemoryUse.values()) {
            accounts.put(use, new MemoryAccount(budget, use));
        }
    }

    /** Creates the accounts of a database that has a heap of this size to itself. */
    public static MemoryAccounts ofHeap(long heapBytes) {
        return new MemoryBudget(heapBytes).openAccounts();
    }

    public MemoryAccount of(MemoryUse use) {
        return Objects.requireNonNull(accounts.get(use));
    }

    /** Returns everything to the budget, including the bytes that interrupted work has not released. Idempotent. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            accounts.values().forEach(MemoryAccount::close);
            budget.accountsClosed();
        }
    }
}
