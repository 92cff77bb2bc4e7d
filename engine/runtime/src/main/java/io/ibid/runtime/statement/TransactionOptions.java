package io.ibid.runtime.statement;

import org.jspecify.annotations.Nullable;

/**
 * The options of one transaction.
 *
 * @param readOnly whether it reads one snapshot, concurrently with all others. Its mutations then fail with
 *     {@code store/transaction-read-only}
 * @param hint its name in the log, which reports long transactions
 */
public record TransactionOptions(boolean readOnly, @Nullable String hint) {

    /** A read-write transaction without a name. */
    public static final TransactionOptions STANDARD = new TransactionOptions(false, null);

    /** Returns the subject of a log line about the transaction. */
    public String who() {
        return hint == null ? "A transaction" : "The transaction \"" + hint + "\"";
    }
}
