package io.ibid.peer.sdk;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.statement.ExecuteOptions;
import java.util.function.BooleanSupplier;

/**
 * Rejects a write in a transaction of Spring, whose rollback would leave that write behind. An explicit transaction of
 * the store may run there, since it says that it commits by itself. Thread-safe.
 */
public final class ForeignTransactions {
    private static volatile BooleanSupplier isOpen = () -> false;

    private ForeignTransactions() {}

    /** Sets the test of whether the calling thread is in such a transaction. */
    public static void detectWith(BooleanSupplier test) {
        isOpen = test;
    }

    /** @throws IbidException {@code query/execution} if the calling thread is in such a transaction */
    public static void refuseWrite() {
        if (isOpen.getAsBoolean()) {
            throw rejection();
        }
    }

    /** As {@link #refuseWrite()}, if the statement changes documents. */
    public static void refuseWrite(OpenDatabase database, String statement) {
        if (isOpen.getAsBoolean() && isMutation(database, statement)) {
            throw rejection();
        }
    }

    private static boolean isMutation(OpenDatabase database, String statement) {
        try {
            return database.engine()
                    .runner()
                    .prepare(statement, ExecuteOptions.FLEXIBLE)
                    .kind()
                    .isMutation();
        } catch (IbidException invalid) { // its run fails in the same way, and reports that
            return false;
        }
    }

    private static IbidException rejection() {
        return new IbidException(
                ErrorCode.QUERY_EXECUTION,
                "Cannot write inside Spring's transaction, because a rollback of @Transactional would not undo the write."
                        + " Write after the commit, as in a @TransactionalEventListener, or use ditto.store.transaction,"
                        + " which commits by itself");
    }
}
