package io.ibid.core.storage;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/**
 * The storage has expired an old snapshot to keep its memory or its disk bounded. The same read succeeds on a new
 * snapshot.
 */
public final class SnapshotExpiredException extends IbidException {
    private static final long serialVersionUID = 1L;

    /** @param resource "memory" or "disk space" */
    public SnapshotExpiredException(String resource) {
        super(
                ErrorCode.STORE_BACKEND,
                "the snapshot of this read is too old: open readers kept more " + resource
                        + " than the store allows, so the oldest were ended; run the statement or transaction again,"
                        + " and end read-only transactions promptly");
    }
}
