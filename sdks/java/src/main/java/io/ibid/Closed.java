package io.ibid;

import io.ibid.core.error.ErrorCode;
import io.ibid.peer.runtime.OpenDatabase;

/** The errors of calls on a closed instance. */
final class Closed {

    private Closed() {}

    /** Throws an unchecked exception if the database is closed. For methods that declare no exception. */
    static void require(OpenDatabase database) {
        if (database.isClosed()) {
            throw new DittoClosedException(message(database.databaseId()));
        }
    }

    /** Throws a {@link DittoException} if the database is closed. For methods that declare it. */
    static void requireDeclared(OpenDatabase database) throws DittoException {
        if (database.isClosed()) {
            throw error(database.databaseId());
        }
    }

    /** Returns the exception with which a stage fails if the database is closed. */
    static DittoException error(String databaseId) {
        return DittoException.of(ErrorCode.STORE_CLOSED.text(), message(databaseId), null);
    }

    private static String message(String databaseId) {
        return "The database " + databaseId + " is closed";
    }
}
