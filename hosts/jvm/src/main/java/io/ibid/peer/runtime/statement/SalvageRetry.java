package io.ibid.peer.runtime.statement;

import io.ibid.core.database.DamageWatch;
import io.ibid.core.salvage.SalvageInterruption;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.peer.runtime.thread.Loop;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Repeats a statement that has met damage once the device has salvaged its store, so that the app sees no error. Any
 * thread but the loop's.
 */
public final class SalvageRetry {
    private static final long POLL_MS = 100;

    /** The salvage waits for open transactions, one of which may wait for this statement. */
    private static final long WAIT_MS = 60_000;

    private final DamageWatch watch;
    private final Loop loop;
    private final BooleanSupplier mustNotWait;

    /** @param mustNotWait whether the database is closed, or the calling thread holds the write lock */
    public SalvageRetry(DamageWatch watch, Loop loop, BooleanSupplier mustNotWait) {
        this.watch = watch;
        this.loop = loop;
        this.mustNotWait = mustNotWait;
    }

    /** @param statement reads its whole result. These two failures leave a mutation without effect */
    public <T> T run(Supplier<T> statement) {
        try {
            return statement.get();
        } catch (DamagedFileException | SalvageInterruption failure) {
            if (!watch.salvages() || !awaitSalvage()) {
                throw failure;
            }
            return statement.get();
        }
    }

    private boolean awaitSalvage() {
        CountDownLatch ended = new CountDownLatch(1);
        loop.execute(() -> watch.afterSalvage(ended::countDown));
        try {
            for (long waitedMs = 0; waitedMs < WAIT_MS && !mustNotWait.getAsBoolean(); waitedMs += POLL_MS) {
                if (ended.await(POLL_MS, TimeUnit.MILLISECONDS)) {
                    return watch.damage() == null;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }
}
