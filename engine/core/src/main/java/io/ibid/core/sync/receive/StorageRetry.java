package io.ibid.core.sync.receive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.PermanentStorageException;
import io.ibid.core.threshold.SyncThreshold;

/**
 * The rule for received changes that a full disk or a quota rejects. They are held and written again, so that the
 * session continues once there is space. If that takes long, the session ends with an ERROR that names the cause.
 */
final class StorageRetry {
    /** The delay between two attempts, and before the sender reconnects. */
    static final long DELAY_MS = 2_000;

    private StorageRetry() {}

    static boolean isDue(Throwable failure, int earlierFailures) {
        boolean isPermanent =
                failure instanceof PermanentStorageException || failure.getCause() instanceof PermanentStorageException;
        return !isPermanent
                && failure instanceof IbidException e
                && (e.code() == ErrorCode.STORE_BACKEND || e.code() == ErrorCode.STORE_QUOTA)
                && !SyncThreshold.STORAGE_BACKOFF_MS.isReachedBy(earlierFailures * DELAY_MS);
    }
}
