package io.ibid.web.disk;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.IOException;

/** The errors of a database's folder. */
final class Failures {
    private Failures() {}

    static IOException full() {
        return new IOException("the disk is full: free some space or quota, or EVICT documents");
    }

    /** @param fault such as "the file ibid_pages is too short" */
    static IbidException damaged(String path, String fault) {
        return new IbidException(
                ErrorCode.STORE_CORRUPT, "cannot open the database in " + path + ": " + fault + DatabaseFolder.REMEDY);
    }

    /** @param action an infinitive with its object */
    static IbidException of(String action, String path, IOException cause) {
        return new IbidException(
                ErrorCode.STORE_BACKEND, "cannot " + action + " in " + path + ": " + cause.getMessage(), cause);
    }
}
