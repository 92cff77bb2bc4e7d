package io.ibid.postgres.pull;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.push.Collisions;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.Positions;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.store.RejectedWrite;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.waiting.PushSettlement;
import io.ibid.postgres.waiting.RetryMarker;
import io.ibid.postgres.waiting.SupersededWaits;
import io.ibid.postgres.waiting.WaitSetting;
import io.ibid.postgres.waiting.WaitingWrites;
import io.ibid.postgres.wal.TableReader;
import io.ibid.postgres.wal.WalMessage;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One push as it comes back through the replication stream. A row that the push has changed comes back with it. Every
 * other row that an event concerns must be read afresh, because its document may hold values that PostgreSQL lacks.
 */
final class Confirmation {
    private static final int ROWS_PER_QUERY = 200;

    private final ConnectorFeed feed;
    private final Outbox.Position start;
    private final Outbox.Position end;

    /**
     * By collection, the ids of the events' documents whose row has not come back, each with whether the events leave
     * it deleted. Only the deletion of its row confirms such a document.
     */
    private final Map<String, Map<Value, Boolean>> unreturned = new HashMap<>();

    private final Map<Long, Positions.Outcome> outcomes = new HashMap<>();

    private boolean hasMarkers;

    Confirmation(ConnectorFeed feed, Outbox.Position confirmed, long sequence) {
        this.feed = feed;
        this.start = confirmed;
        this.end = feed.readUpTo(confirmed, sequence, stored -> {
            ConnectorEvent event = ConnectorEvent.decode(stored);
            RetryMarker marker = RetryMarker.of(event);
            if (marker != null) {
                hasMarkers = true;
                WaitingWrite write = WaitingWrites.findPublished(feed, marker.sequence());
                if (write == null) {
                    return;
                }
                event = write.event();
            }
            Map<Value, Boolean> ids = unreturned.computeIfAbsent(event.key().collection(), any -> new HashMap<>());
            Value id = event.key().id().value();
            boolean keepsRow = event.isHusk() || event.origin() == ConnectorEvent.Origin.LOSS;
            ids.put(id, keepsRow ? ids.getOrDefault(id, false) : event.after() == null);
        });
    }

    Outbox.Position end() {
        return end;
    }

    void onRow(Table table, RowImage row) {
        Map<Value, Boolean> ids = unreturned.get(table.collection());
        if (ids != null && (row.fields() == null || !ids.getOrDefault(row.id(), false))) {
            ids.remove(row.id());
        }
    }

    void onRejected(WalMessage.Rejected rejected) {
        outcomes.put(rejected.sequence(), Positions.Outcome.of(rejected));
    }

    /** Adds the rows that have not come back, and returns what else the push has changed. */
    PushSettlement finish(ConnectorSession session, Connection sql, PulledRows rows) throws SQLException {
        if (outcomes.isEmpty() && !hasMarkers && unreturned.values().stream().allMatch(Map::isEmpty)) {
            return new PushSettlement();
        }
        Map<String, Set<Value>> stale = new LinkedHashMap<>();
        Map<String, Table> tables = session.tables();
        PushSettlement settlement = settle(session, tables, (event, isRejected) -> {
            String collection = event.key().collection();
            Value id = event.key().id().value();
            Table table = tables.get(collection);
            if ((isRejected
                            || table == null
                            || event.mayHaveStartedCounter()
                            || new RowChange(table, event).concernsRow())
                    && unreturned.getOrDefault(collection, Map.of()).containsKey(id)) {
                stale.computeIfAbsent(collection, any -> new LinkedHashSet<>()).add(id);
                if (table != null && event.after() == null && event.before() != null) {
                    rows.restoreFields(table, id, event.before());
                }
            }
        });
        if (!stale.isEmpty()) {
            session.positions().awaitVisible(sql);
            Map<String, Table> current = session.reloadTables(sql);
            for (Map.Entry<String, Set<Value>> entry : stale.entrySet()) {
                Table table = current.get(entry.getKey());
                if (table != null) { // otherwise it is removed, or all its rows will be read again
                    readAfresh(sql, table, entry.getValue(), rows);
                }
            }
        }
        return settlement;
    }

    /** Stores the outcome of the pushes up to a sequence number, for a copy, whose new slot will never show them. */
    static ConnectorCheckpoint recover(
            ConnectorSession session, Connection sql, ConnectorCheckpoint stored, long pushed, List<Table> tables)
            throws SQLException, InterruptedException {
        Confirmation push = new Confirmation(session.feed(), stored.confirmed(), pushed);
        session.positions().unconfirmedOutcomes(sql, stored).forEach(push::onRejected);
        PushSettlement settlement = push.settle(
                session,
                tables.stream().collect(Collectors.toMap(Table::collection, table -> table)),
                (event, isRejected) -> {});
        ConnectorCheckpoint recovered = session.store()
                .writer()
                .commit(stored, stored.withConfirmed(push.end), (head, documents) -> settlement.write(documents));
        return SupersededWaits.drop(session, recovered);
    }

    /** @param onSettled gets each write that is applied or rejected, and whether it is rejected */
    private PushSettlement settle(
            ConnectorSession session, Map<String, Table> tables, BiConsumer<ConnectorEvent, Boolean> onSettled) {
        PushSettlement settlement = new PushSettlement();
        String generation = session.store().checkpoint().get().generation();
        long waitMs = WaitSetting.millis(session.store().configuration().fields());
        AtomicLong lastSequence = new AtomicLong(start.sequence());
        feed.readUpTo(start, end.sequence(), stored -> {
            long sequence = lastSequence.incrementAndGet();
            ConnectorEvent event = ConnectorEvent.decode(stored);
            Positions.Outcome outcome = outcomes.get(sequence);
            Table table = tables.get(event.key().collection());
            RetryMarker marker = RetryMarker.of(event);
            WaitingWrite write = marker == null
                    ? null
                    : settlement.find(waiting -> WaitingWrites.findPublished(feed, waiting), marker.sequence());
            if (marker != null && write == null) {
                return; // an earlier marker has settled it
            }
            if (outcome == null || !outcome.waits()) {
                if (write != null) {
                    settlement.remove(write);
                    event = write.event();
                }
                if (outcome != null) {
                    settlement.reject(
                            rejectionOf(write == null ? sequence : write.sequence(), table, event, outcome.refusal()));
                } else if (event.origin() == ConnectorEvent.Origin.LOSS) {
                    settlement.mayStandFor(event);
                }
                if (outcome != null
                        && table != null
                        && Collisions.isFirst(new RowChange(table, event), outcome.refusal())) {
                    settlement.collide(event);
                }
                if (outcome != null && table != null && event.origin() != ConnectorEvent.Origin.LOSS) {
                    settlement.unset(event.key(), new RowChange(table, event).writtenHeldFields());
                }
                onSettled.accept(event, outcome != null);
            } else if (write == null) {
                List<UUID> queues = WaitingWrite.queuesOf(event, session.settings());
                long nowMs = session.scheduler().nowMs();
                settlement.store(
                        new WaitingWrite(sequence, generation, nowMs, outcome.refusal(), queues, event),
                        null,
                        table,
                        waitMs);
            } else if (!write.refusal().equals(outcome.refusal()) || hasLostListing(write, generation)) {
                settlement.store(write.with(outcome.refusal()), write, table, waitMs);
            }
        });
        return settlement;
    }

    /** After a restore, a device may bring back the lost server's removal of a listing whose write waits again. */
    private boolean hasLostListing(WaitingWrite write, String generation) {
        return write.isRefused()
                && !write.generation().equals(generation)
                && !feed.read(image -> RejectedWrite.isListed(image, RejectionListing.idOf(write)));
    }

    private static RejectionListing rejectionOf(
            long sequence, @Nullable Table table, ConnectorEvent event, Refusal refusal) {
        return RejectionListing.of(sequence, table, refusal.refusedOf(event), refusal);
    }

    private static void readAfresh(Connection sql, Table table, Set<Value> stale, PulledRows rows) throws SQLException {
        List<Value> ids = List.copyOf(stale);
        int limit = ROWS_PER_QUERY;
        for (int from = 0; from < ids.size(); ) {
            List<RowImage> found = TableReader.find(sql, table, ids.subList(from, Math.min(ids.size(), from + limit)));
            found.forEach(row -> rows.add(table, row));
            from += found.size();
            limit = Math.min(
                    2 * found.size(), ROWS_PER_QUERY); // rows beyond the reader's limit are transferred in vain
        }
    }
}
