package io.ibid.core.store.read;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.record.Record;
import org.jspecify.annotations.Nullable;

/**
 * Creates the rows of a snapshot's visible records. A document that a clean {@link Census} has examined looks the same
 * under its shape as without one, so its row needs no tests.
 *
 * @param cleanCommit the newest commit of such documents, or -1
 * @param taker is charged for the other documents; null if a census would not spare their tests
 */
record RowFactory(
        Published snapshot,
        Typing typing,
        long cleanCommit,
        @Nullable CensusTaker taker) {
    static RowFactory of(Published snapshot, String collection, Typing typing, ReadSettings settings) {
        if (typing.shape() == null || snapshot.image().collection(collection) == 0) {
            return new RowFactory(snapshot, typing, -1, null);
        }
        CensusTaker taker = snapshot.censuses().taker(collection, typing, settings);
        Census census = snapshot.censuses().newest(taker, snapshot.commitId());
        if (census != null && !census.isClean()) {
            return new RowFactory(snapshot, typing, -1, null);
        }
        return new RowFactory(snapshot, typing, census != null && census.isComplete() ? census.commit() : -1, taker);
    }

    Row row(Record record) {
        if (record.commit() <= cleanCommit) {
            return record.row();
        }
        if (taker != null) {
            taker.spent(CensusTaker.TESTED_DOCUMENT, snapshot);
        }
        return record.row(typing);
    }
}
