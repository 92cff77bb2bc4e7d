package io.ibid.simulation.intent;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated peer that runs statements on the collection {@code orders}. Values cross this interface as JSON, so the
 * peer may run {@linkplain ReleaseLoader the code of a release}.
 */
public interface StatementPeer {
    /** Starts the process, which subscribes to all orders and dials these addresses. */
    void start(List<String> neighbours);

    void kill(boolean isPowerCut);

    /** Logs the peer's user in, also for later starts. */
    void logIn();

    void logOut();

    /** Runs a transaction on one order, and waits until it is durable. */
    void transact(String id, Consumer<OrderTransaction> work);

    /** An open transaction. */
    interface OrderTransaction {
        /** Runs a statement under a schema, which may be empty. */
        StatementReply run(String schema, String statement, String arguments);

        /** Returns the receipt of what this transaction has written, or null if it has written nothing. */
        @Nullable
        WriteReceipt receipt();

        /** Returns whether this write had reached the peer's copy of the order when the transaction began. */
        boolean hasReceived(WriteReceipt write);
    }

    /**
     * The outcome of a statement.
     *
     * @param row the first row, or an empty object
     * @param error the code and the message, or null after a success
     */
    record StatementReply(
            String row, List<String> warnings, @Nullable String error) {}

    /** Identifies a write. */
    record WriteReceipt(long time, long actorHigh, long actorLow) {}
}
