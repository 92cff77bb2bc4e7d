package io.ibid.core.storage.sorted;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;

/** The errors of a store, which name its folder. */
final class Failures {
    static final String DISK_FULL = "the disk is full: ";

    private Failures() {}

    /** @param fault such as "is missing" */
    static IbidException damaged(Folder folder, String file, String fault) {
        return new IbidException(
                ErrorCode.STORE_CORRUPT,
                "cannot read the store " + folder + ": the file " + file + " " + fault + folder.remedy());
    }

    /** @param action an infinitive, such as "write to" */
    static IbidException of(Folder folder, String action, IOException cause) {
        String reason = String.valueOf(cause.getMessage()).startsWith(DISK_FULL)
                        || DiskThreshold.DISK_FULL_BYTES.isReachedBy(folder.freeBytes())
                ? ""
                : DISK_FULL;
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "cannot " + action + " the store " + folder + ": " + reason + cause.getMessage(),
                cause);
    }

    static IbidException closed(String what) {
        return new IbidException(ErrorCode.STORE_CLOSED, what + " is closed");
    }
}
