package io.ibid.postgres.pull;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.Positions;
import io.ibid.postgres.session.PushLedger;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.server.feed.Connector;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Lists the pending writes of a restored store that PostgreSQL has rejected since the backup. The ledger covers them, so
 * the push will drop them as duplicates. Stateless.
 */
final class InheritedRejections {
    private InheritedRejections() {}

    /** Must precede the new generation. Returns the checkpoint afterwards. */
    static ConnectorCheckpoint list(ConnectorSession session, Connection sql, ConnectorCheckpoint planned)
            throws SQLException, InterruptedException {
        ConnectorCheckpoint stored = planned;
        Outbox.Position end = session.feed().end();
        for (Outbox.Position at = planned.confirmed(); end.isAfter(at); ) {
            List<FeedEvent> batch = session.feed().events(at);
            List<RejectionListing> found = find(
                    session,
                    sql,
                    planned.generation(),
                    at.sequence(),
                    batch.stream().map(ConnectorEvent::decode).toList());
            if (!found.isEmpty()) {
                // A device may have brought the listing back, or its dismissal.
                stored = session.store()
                        .writer()
                        .commit(
                                stored,
                                stored,
                                (head, documents) -> found.stream()
                                        .filter(listing ->
                                                head.record(new DocumentKey(Connector.REJECTIONS, listing.documentId()))
                                                        == null)
                                        .forEach(documents::list));
            }
            for (FeedEvent event : batch) {
                at = at.after(event);
            }
        }
        return stored;
    }

    private static List<RejectionListing> find(
            ConnectorSession session, Connection sql, String generation, long after, List<ConnectorEvent> events)
            throws SQLException {
        List<RejectionListing> found = new ArrayList<>();
        for (Positions.Outcome outcome : session.positions().findRejections(sql, generation, after, events)) {
            ConnectorEvent event = events.get((int) (outcome.sequence() - after - 1));
            Refusal refusal = outcome.refusal();
            if (wasPushed(session.ledger(), sql, event) && (refusal.part() == null || event.after() != null)) {
                found.add(RejectionListing.of(
                        outcome.sequence(),
                        session.tables().get(event.key().collection()),
                        refusal.refusedOf(event),
                        refusal));
            }
        }
        return found;
    }

    private static boolean wasPushed(PushLedger ledger, Connection sql, ConnectorEvent event) throws SQLException {
        PushLedger.Entries entries = ledger.lookUp(sql, Map.of(event.key(), event.writes()));
        return !event.writes().isEmpty()
                && event.writes().stream().allMatch(write -> {
                    PushLedger.Entry entry = entries.of(event.key(), write);
                    return entry != null && entry.covers(write) && !entry.equals(PushLedger.Entry.EVERYTHING);
                });
    }
}
