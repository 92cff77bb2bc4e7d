package io.ibid.web.disk;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.IOException;

/** The errors of a database's folder. */
final class Failures {
    /** Ends a remedy for a database that does not open. */
    static final String OR_DELETE = ", or start again with Ditto.deleteStore, which discards what has not synced";

    private static final String OR_EVICT = ", or EVICT documents";

    private Failures() {}

    static IOException full() {
        return new IOException("the disk is full: free some space or quota" + OR_EVICT);
    }

    /**
     * Returns the error for a failed opening. Its remedy is a deletion, because a database that is not open cannot
     * evict.
     */
    static IbidException atOpening(String path, IOException cause) {
        String message = String.valueOf(cause.getMessage()).replace(OR_EVICT, OR_DELETE);
        return new IbidException(
                ErrorCode.STORE_BACKEND, "cannot open the database in " + path + ": " + message, cause);
    }

    /** @param action an infinitive with its object */
    static IbidException of(String action, String path, IOException cause) {
        return new IbidException(
                ErrorCode.STORE_BACKEND, "cannot " + action + " in " + path + ": " + cause.getMessage(), cause);
    }
}
