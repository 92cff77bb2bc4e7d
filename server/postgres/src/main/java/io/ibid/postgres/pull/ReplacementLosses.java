package io.ibid.postgres.pull;

import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.table.Table;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the writes of devices that a table lacks after a TRUNCATE, or after it or a partition was replaced. The ledger describes
 * the earlier rows, so only the values can tell. Confined to the pull's thread.
 */
record ReplacementLosses(ConnectorSession session, Unconfirmed unconfirmed) {
    /**
     * Returns the listing of what a row is about to overwrite in its document, or null if nobody loses work.
     *
     * @param row with the pending events replayed on it
     * @param rejected the writes that have rejections of their own in the same commit
     */
    @Nullable
    RejectionListing find(
            Image head, Table table, DocumentKey key, Value.@Nullable Struct row, List<FieldWrite> rejected) {
        Record record = head.record(key);
        if (record == null || table.isReadOnly()) {
            return null;
        }
        Set<Dot> listedOtherwise = new HashSet<>();
        rejected.forEach(write -> listedOtherwise.add(write.dot()));
        if (row == null) {
            unconfirmed.writes(head, key).forEach(write -> listedOtherwise.add(write.dot()));
        }
        long nowMs = session.scheduler().nowMs();
        long expiredBeforeMs = session.ledger().expiredBeforeMs(nowMs);
        List<FieldWrite> writes = session.ledger().survivingWrites(record).stream()
                .filter(write -> !session.ledger().isOfFormerConnector(write))
                .filter(write -> !listedOtherwise.contains(write.dot()))
                .filter(write -> HybridClock.milliseconds(write.dot().hlc()) >= expiredBeforeMs)
                .toList();
        if (writes.isEmpty()) {
            return null;
        }
        RowConflict.Outcome lost = new RowConflict(
                        RowConflict.Layout.of(table), row, ConnectedDocuments.document(head, key), writes, false)
                .keepingReplacement();
        if (lost.reason() == RowConflict.Reason.NO_LOSS) {
            return null;
        }
        ConnectorEvent event = new ConnectorEvent(
                record.commit(), key, lost.before(), lost.after(), false, ConnectorEvent.Origin.MERGE, writes);
        return RejectionListing.ofResync(nowMs, table, event, lost.reason().message);
    }
}
