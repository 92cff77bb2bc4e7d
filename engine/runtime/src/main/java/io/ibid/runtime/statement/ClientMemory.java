package io.ibid.runtime.statement;

import io.ibid.core.memory.MemoryAccount;

/**
 * The memory of one statement of a server's client. The client's share limits it, and the database's accounts only
 * count it.
 */
final class ClientMemory implements MemoryPool {
    private static final String REMEDY = "narrow the WHERE clause or add a LIMIT";

    private final StatementMemory database;
    private final ResourceShare.Memory share;
    private final MemoryAccount work;
    private final MemoryAccount results;
    private final long configuredBytes;

    /** The sum of the working memory and the results. */
    private long totalBytes;

    /** @param configuredBytes {@code dql_total_memory_mb}, which further limits the working memory unless it is 0 */
    ClientMemory(
            StatementMemory database,
            ResourceShare.Memory share,
            MemoryAccount work,
            MemoryAccount results,
            long configuredBytes) {
        this.database = database;
        this.share = share;
        this.work = work;
        this.results = results;
        this.configuredBytes = configuredBytes;
    }

    @Override
    public void reserve(long bytes, long heldBytes) {
        if (bytes > configuredRoom()) {
            throw database.refusal(
                    "The running statements need more memory than their shared limit (" + (configuredBytes >> 20)
                            + " MiB)",
                    heldBytes + bytes > configuredBytes,
                    REMEDY);
        }
        take(work, bytes);
    }

    @Override
    public boolean reserveOrPause(long bytes, long heldBytes) {
        boolean mayWait = totalBytes <= StatementMemory.GUARANTEED_BYTES
                && totalBytes + bytes > StatementMemory.GUARANTEED_BYTES
                && totalBytes + bytes <= share.limitBytes()
                && bytes <= configuredRoom();
        if (!mayWait) {
            reserve(bytes, heldBytes);
            return true;
        }
        if (!share.reserveOrPause(bytes)) {
            return false;
        }
        totalBytes += bytes;
        work.reserve(bytes);
        return true;
    }

    private long configuredRoom() {
        return configuredBytes == 0 ? Long.MAX_VALUE : Math.max(0, configuredBytes - work.usedBytes());
    }

    @Override
    public void reserveResult(long bytes, long heldBytes) {
        take(results, bytes);
    }

    private void take(MemoryAccount account, long bytes) {
        boolean isTooLargeAlone = totalBytes + bytes > share.limitBytes();
        if (totalBytes + bytes <= StatementMemory.GUARANTEED_BYTES) {
            share.reserve(bytes);
        } else if (isTooLargeAlone || !share.tryReserve(bytes)) {
            throw database.refusal(
                    "The running statements need more memory than this credential's share (at most "
                            + (share.limitBytes() >> 20) + " MiB)",
                    isTooLargeAlone,
                    REMEDY);
        }
        totalBytes += bytes;
        account.reserve(bytes);
    }

    @Override
    public void release(long bytes) {
        giveBack(work, bytes);
    }

    @Override
    public void releaseResult(long bytes) {
        giveBack(results, bytes);
    }

    private void giveBack(MemoryAccount account, long bytes) {
        if (bytes != 0) {
            totalBytes -= bytes;
            share.release(bytes);
            account.release(bytes);
        }
    }

    @Override
    public long availableBytes() {
        return Math.min(configuredRoom(), share.availableBytes());
    }
}
