package io.ibid.postgres.store;

import io.ibid.core.value.Value;
import io.ibid.postgres.wal.WalMessage;
import io.ibid.server.http.Fields;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The part of PostgreSQL's history that the documents include. An LSN alone does not identify it, because a PostgreSQL
 * that is rolled back issues the same LSNs again. Immutable.
 *
 * @param lsn the documents include every transaction that ends at or before this position; 0 while the slot is replaced
 * @param anchor the transaction that ends there, which the slot must send again at each start. Null until the pull has
 *     stored a transaction of this slot, and in a checkpoint of release 0.5.0
 * @param readMark 0 unless a query has given documents values that the stream has not reached. It is then an LSN after
 *     that query, which PostgreSQL has stored too
 */
public record PullPosition(long lsn, WalMessage.@Nullable Begin anchor, long readMark) {
    public static final PullPosition NONE = at(0);

    public PullPosition {
        if (anchor != null && anchor.commitLsn() >= lsn) {
            throw new AssertionError("the anchor " + anchor + " does not precede the LSN " + lsn);
        }
    }

    public static PullPosition at(long lsn) {
        return new PullPosition(lsn, null, 0);
    }

    /** Returns where the stream starts. The slot is never confirmed beyond this LSN. */
    public long resumeLsn() {
        return anchor == null ? lsn : anchor.commitLsn();
    }

    public PullPosition after(WalMessage.Begin transaction, long endLsn) {
        if (transaction.commitLsn() < lsn) {
            throw new AssertionError("PostgreSQL repeats the transaction that ends at " + endLsn);
        }
        return new PullPosition(endLsn, transaction, endLsn >= readMark ? 0 : readMark);
    }

    public PullPosition withReadMark(long mark) {
        return new PullPosition(lsn, anchor, mark);
    }

    Value.Struct.Builder encode() {
        Value.Struct.Builder fields =
                Value.Struct.builder().put("lsn", Value.of(lsn)).put("readMark", Value.of(readMark));
        return anchor == null
                ? fields
                : fields.put("anchorLsn", Value.of(anchor.commitLsn()))
                        .put("anchorMs", Value.of(anchor.commitTimeMs()))
                        .put("anchorXid", Value.of(anchor.xid()));
    }

    static PullPosition decode(Fields fields) {
        ToLongFunction<String> number = name -> fields.number(name, 0, Long.MAX_VALUE, 0);
        WalMessage.Begin anchor = fields.has("anchorLsn")
                ? new WalMessage.Begin(
                        number.applyAsLong("anchorLsn"),
                        number.applyAsLong("anchorMs"),
                        number.applyAsLong("anchorXid"))
                : null;
        return new PullPosition(number.applyAsLong("lsn"), anchor, number.applyAsLong("readMark"));
    }
}
