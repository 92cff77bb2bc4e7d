package io.ibid.runtime.statement;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.StatementTooLarge;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory that the running statements of a database share. It follows the heap unless {@code dql_total_memory_mb} is
 * set: the setting replaces the heap's share for working memory, and raises the share for results if it is larger. Any
 * thread.
 */
public final class StatementMemory implements MemoryPool {
    /**
     * Every statement gets this much even when the budget is used up, so that large work elsewhere does not fail small
     * writes.
     */
    static final long GUARANTEED_BYTES = 64 << 10;

    private final MemoryAccount work;
    private final MemoryAccount results;
    private final LongSupplier configuredBytes;
    private final @Nullable String heapOption;

    /** @param configuredBytes returns {@code dql_total_memory_mb} in bytes. Each reservation reads it */
    public StatementMemory(MemoryAccounts accounts, LongSupplier configuredBytes, @Nullable String heapOption) {
        this.heapOption = heapOption;
        this.work = accounts.of(MemoryUse.STATEMENTS);
        this.results = accounts.of(MemoryUse.RESULTS);
        this.configuredBytes = configuredBytes;
    }

    /**
     * Returns the pool of one statement with the given share. A database whose setting exceeds the heap's share has a
     * budget of its own.
     */
    MemoryPool within(ResourceShare share) {
        ResourceShare.Memory client = share.memory();
        long configured = configuredBytes.getAsLong();
        return client == null || configured > work.shareBytes()
                ? this
                : new ClientMemory(this, client, work, results, configured);
    }

    @Override
    public void reserve(long bytes, long heldBytes) {
        long configured = configuredBytes.getAsLong();
        if (configured == 0 && heldBytes + bytes <= GUARANTEED_BYTES) {
            work.reserve(bytes);
            return;
        }
        if (configured == 0 ? work.tryReserve(bytes) : reserveUpTo(work, bytes, configured)) {
            return;
        }
        long limit = configured == 0 ? work.shareBytes() : configured;
        throw refusal(
                "The running statements need more memory than their shared limit (" + (limit >> 20) + " MiB)",
                heldBytes + bytes > limit,
                "narrow the WHERE clause or add a LIMIT");
    }

    @Override
    public void release(long bytes) {
        work.release(bytes);
    }

    @Override
    public long availableBytes() {
        long configured = configuredBytes.getAsLong();
        return configured == 0 ? work.freeBytes() : Math.max(0, configured - work.usedBytes());
    }

    @Override
    public void reserveResult(long bytes, long heldBytes) {
        long limit = Math.max(configuredBytes.getAsLong(), results.shareBytes());
        if (limit == results.shareBytes() ? results.tryReserve(bytes) : reserveUpTo(results, bytes, limit)) {
            return;
        }
        throw refusal(
                "The result needs more memory than the limit that all results share (" + (limit >> 20) + " MiB)",
                heldBytes + bytes > limit,
                "select fewer fields or read it in pages with LIMIT");
    }

    @Override
    public void releaseResult(long bytes) {
        results.release(bytes);
    }

    /** Returns the memory that the running statements hold, without their results. */
    public long usedBytes() {
        return work.usedBytes();
    }

    private static boolean reserveUpTo(MemoryAccount account, long bytes, long limit) {
        account.reserve(bytes);
        if (account.usedBytes() > limit) {
            account.release(bytes);
            return false;
        }
        return true;
    }

    IbidException refusal(String cause, boolean isTooLargeAlone, String remedy) {
        String raise =
                ", or raise " + (heapOption == null ? "" : "the heap (" + heapOption + ") or ") + "dql_total_memory_mb";
        return isTooLargeAlone
                ? new StatementTooLarge(ErrorCode.QUERY_EVALUATION, cause + "; " + remedy + raise)
                : new MemoryContention(cause + "; try again, " + remedy + raise);
    }
}
