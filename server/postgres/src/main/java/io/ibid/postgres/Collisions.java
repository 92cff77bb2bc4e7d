package io.ibid.postgres;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.wal.TableReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the inserts whose sequence key belongs to another row, and the later events of their documents. Those mean the
 * row that was never inserted, and must not change or delete the other one. Confined to the push of one session.
 */
final class Collisions {
    private static final int ROWS_PER_QUERY = 1_000;

    /** The sequence numbers of a colliding insert, and of the feed's last event when it was found. */
    private record Span(long insert, long last) {}

    /** Has only the collisions whose span reaches beyond the confirmed events. */
    private final Map<DocumentKey, Span> spans = new HashMap<>();

    /** Returns the changes, of which those that collide are {@link RowChange#isCollision marked}. */
    List<PendingChange> mark(Connection sql, List<PendingChange> changes, long lastSequence) throws SQLException {
        List<PendingChange> keyed = changes.stream()
                .filter(pending -> pending.change().table().hasSequenceKey()
                        && !pending.change().isLoss())
                .toList();
        if (keyed.isEmpty()) {
            return changes;
        }
        long first = changes.stream().mapToLong(PendingChange::sequence).min().orElseThrow();
        spans.values().removeIf(span -> span.last < first || span.insert >= first);
        Set<DocumentKey> seen = new HashSet<>();
        Map<Table, List<PendingChange>> inserts = new HashMap<>();
        for (PendingChange pending : keyed) {
            boolean isFirstOfDocument = seen.add(pending.key());
            if (pending.change().isCollision()) {
                spans.putIfAbsent(pending.key(), new Span(pending.sequence(), lastSequence));
            } else if (isFirstOfDocument
                    && pending.change().isInsert()
                    && !pending.change().event().isHusk()) {
                inserts.computeIfAbsent(pending.change().table(), any -> new ArrayList<>())
                        .add(pending);
            }
        }
        for (Map.Entry<Table, List<PendingChange>> entry : inserts.entrySet()) {
            findTaken(sql, entry.getKey(), entry.getValue(), lastSequence);
        }
        return changes.stream().map(this::marked).toList();
    }

    private void findTaken(Connection sql, Table table, List<PendingChange> inserts, long lastSequence)
            throws SQLException {
        Table keys = table.narrowedTo(List.of());
        for (int at = 0; at < inserts.size(); ) {
            List<Value> ids = inserts.subList(at, Math.min(inserts.size(), at + ROWS_PER_QUERY)).stream()
                    .map(insert -> insert.key().id().value())
                    .toList();
            for (RowImage row : TableReader.find(sql, keys, ids)) {
                PendingChange insert = inserts.get(at++);
                if (row.fields() != null) {
                    spans.put(insert.key(), new Span(insert.sequence(), lastSequence));
                }
            }
        }
    }

    private PendingChange marked(PendingChange pending) {
        Span span = spans.get(pending.key());
        RowChange change = pending.change();
        if (span == null
                || pending.sequence() < span.insert
                || pending.sequence() > span.last
                || change.isCollision()
                || !change.concernsRow()) {
            return pending;
        }
        ConnectorEvent event = change.event();
        Value.Struct values = Objects.requireNonNullElse(event.after(), Value.Struct.EMPTY);
        return new PendingChange(pending.sequence(), new RowChange(change.table(), event.withConcurrentInsert(values)));
    }
}
