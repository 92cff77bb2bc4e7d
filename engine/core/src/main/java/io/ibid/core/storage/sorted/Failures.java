package io.ibid.core.storage.sorted;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;

/** The errors of a store, which name its folder. */
final class Failures {
    static final String DISK_FULL = "the disk is full: ";

    private Failures() {}

    /** @param fault such as "is missing" */
    static IbidException damaged(Folder folder, String file, String fault) {
        return new DamagedFileException(
                "cannot read the store " + folder + ": the file " + file + " " + fault + folder.remedy());
    }

    /** On a full disk only removals get as far as the store, and a large one may need more than the reserve. */
    static IbidException ofWrite(Folder folder, IOException cause) {
        String message = describe(folder, "write to", cause);
        String remedy = message.contains(DISK_FULL)
                ? "; an EVICT or DELETE needs less space if it is repeated with a LIMIT, such as 1000"
                : "";
        return new IbidException(ErrorCode.STORE_BACKEND, message + remedy, cause);
    }

    /** @param action an infinitive, such as "flush" */
    static IbidException of(Folder folder, String action, IOException cause) {
        return new IbidException(ErrorCode.STORE_BACKEND, describe(folder, action, cause), cause);
    }

    private static String describe(Folder folder, String action, IOException cause) {
        String reason = String.valueOf(cause.getMessage()).startsWith(DISK_FULL)
                        || DiskThreshold.DISK_FULL_BYTES.isReachedBy(folder.freeBytes())
                ? ""
                : DISK_FULL;
        return "cannot " + action + " the store " + folder + ": " + reason + cause.getMessage();
    }

    static IbidException closed(String what) {
        return new IbidException(ErrorCode.STORE_CLOSED, what + " is closed");
    }
}
