package io.ibid.postgres.wal;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import org.jspecify.annotations.Nullable;

/** One step of a committed transaction. Transactions arrive whole, in the order of their commits. */
public sealed interface WalMessage {
    /** Identifies a transaction. Another history of PostgreSQL may reuse its LSN and its id, but at another time. */
    record Begin(long commitLsn, long commitTimeMs, long xid) implements WalMessage {}

    /** @param endLsn where the stream resumes after this transaction */
    record Commit(long endLsn) implements WalMessage {}

    /**
     * A row was inserted, updated or deleted. A change of its key is a deletion and an insertion.
     *
     * @param table has the columns of that time
     */
    record Row(Table table, RowImage image) implements WalMessage {}

    /**
     * The row that had these values of the {@link Table#locator} was updated or deleted. Its new state follows.
     *
     * @param newId null if the row is gone, or has no id now
     */
    record Replaced(Table table, Value locator, @Nullable Value newId) implements WalMessage {}

    /** Rows of a table have changed in a way that the stream cannot show, so the table must be read again. */
    record Gap(String collection, String reason, boolean isTruncation) implements WalMessage {
        Gap(String collection, String reason) {
            this(collection, reason, false);
        }
    }

    /** A row of {@code ibid.positions} was inserted or updated. */
    record Position(String connector, String generation, long sequence) implements WalMessage {}

    /** A row was inserted into {@code ibid.rejections}. */
    record Rejected(
            String connector,
            long sequence,
            String sqlState,
            @Nullable String constraint,
            String message) implements WalMessage {}
}
