package io.ibid.postgres.waiting;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.table.Table;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;

/** The writes that are pending or wait when their connector is deleted. Their values stay in the documents. */
public record AbandonedWrites(ConnectorSession session) {
    private static final int WRITES_PER_COMMIT = 1_000;

    /** Lists each as rejected. The session must have stopped. An interrupted call may be repeated. */
    public void reject() throws InterruptedException {
        ConnectorCheckpoint stored = session.store().checkpoint().find();
        if (stored != null) {
            rejectPending(rejectWaiting(stored));
        }
    }

    private ConnectorCheckpoint rejectWaiting(ConnectorCheckpoint from) throws InterruptedException {
        ConnectorCheckpoint stored = from;
        List<Long> all = WaitingWrites.read(session.feed(), WaitingWrites::sequences);
        for (int start = 0; start < all.size(); start += WRITES_PER_COMMIT) {
            List<Long> sequences = all.subList(start, Math.min(all.size(), start + WRITES_PER_COMMIT));
            stored = session.store().writer().commit(stored, stored, (head, documents) -> {
                WaitingWrites waiting = WaitingWrites.of(session.feed(), head);
                for (long sequence : sequences) {
                    documents.list(listing(
                            sequence,
                            Objects.requireNonNull(waiting.find(sequence)).event()));
                }
            });
        }
        return stored;
    }

    private void rejectPending(ConnectorCheckpoint from) throws InterruptedException {
        ConnectorCheckpoint stored = from;
        long end = session.feed().lastSequence();
        long first =
                Math.max(from.confirmed().sequence(), session.feed().start().sequence());
        for (long start = first; start < end; start += WRITES_PER_COMMIT) {
            LongStream indexes = LongStream.range(start, Math.min(end, start + WRITES_PER_COMMIT));
            stored = session.store()
                    .writer()
                    .commit(
                            stored,
                            stored,
                            (head, documents) -> indexes.forEach(index -> {
                                FeedEvent pending = session.feed().event(head, index);
                                ConnectorEvent event =
                                        pending.isRequeryRequired() ? null : ConnectorEvent.decode(pending);
                                if (event != null && changesRow(event)) {
                                    documents.list(listing(index + 1, event));
                                }
                            }));
        }
    }

    private boolean changesRow(ConnectorEvent event) {
        Table table = session.tables().get(event.key().collection());
        return RetryMarker.of(event) == null
                && event.origin() != ConnectorEvent.Origin.LOSS
                && (table == null || new RowChange(table, event).concernsRow());
    }

    private RejectionListing listing(long sequence, ConnectorEvent event) {
        return RejectionListing.of(
                sequence, session.tables().get(event.key().collection()), event, WaitingWrite.DELETED);
    }
}
