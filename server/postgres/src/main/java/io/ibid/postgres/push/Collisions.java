package io.ibid.postgres.push;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.session.SqlErrors;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.store.StoredCollision;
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
import java.util.stream.Collectors;

/**
 * Finds the inserts whose sequence key belongs to another row, and the later events of their documents. Those mean the
 * row that was never inserted, and must not change or delete the other one. Confined to the push of one session.
 */
public final class Collisions {
    private static final int ROWS_PER_QUERY = 1_000;

    /** The sequence numbers of a colliding insert, and of the feed's last event when it was found. */
    private record Span(long insert, long last) {}

    /** Has only the collisions whose span reaches beyond the confirmed events. */
    private final Map<DocumentKey, Span> spans = new HashMap<>();

    /** The sequence numbers of the inserts for which the present batch was repeated. */
    private final Set<Long> raced = new HashSet<>();

    private final ConnectorFeed feed;

    Collisions(ConnectorFeed feed) {
        this.feed = feed;
    }

    /** Whether this is the rejection of a colliding insert itself, and not of an event that has followed it. */
    public static boolean isFirst(RowChange change, Refusal refusal) {
        return refusal.message().equals(RowWriter.COLLISION)
                && (change.isCollision() || (change.isInsert() && change.table().hasSequenceKey()));
    }

    /**
     * Whether the backend has taken the key of a refused insert since {@link #mark}. The push must then be repeated,
     * because it may have applied that document's later events to the backend's row.
     */
    boolean hasRaced(Connection sql, Map<PendingChange, Refusal> refusals) throws SQLException {
        List<PendingChange> refused = refusals.entrySet().stream()
                .filter(entry ->
                        SqlErrors.UNIQUE_VIOLATION.equals(entry.getValue().sqlState()))
                .map(Map.Entry::getKey)
                .filter(pending -> pending.change().table().hasSequenceKey() && isUnmarkedInsert(pending))
                .toList();
        return raced.addAll(
                findTaken(sql, refused).stream().map(PendingChange::sequence).toList());
    }

    private static boolean isUnmarkedInsert(PendingChange pending) {
        RowChange change = pending.change();
        return change.isInsert() && !change.isCollision() && !change.event().isHusk();
    }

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
        raced.removeIf(sequence -> sequence < first);
        Set<DocumentKey> seen = new HashSet<>();
        List<PendingChange> inserts = new ArrayList<>();
        for (PendingChange pending : keyed) {
            boolean isFirstOfDocument = seen.add(pending.key());
            if (pending.change().isCollision()) {
                spans.putIfAbsent(pending.key(), new Span(pending.sequence(), lastSequence));
            } else if (isFirstOfDocument && isUnmarkedInsert(pending)) {
                inserts.add(pending);
            }
        }
        findTaken(sql, inserts).forEach(insert -> spans.put(insert.key(), new Span(insert.sequence(), lastSequence)));
        return feed.read(image -> changes.stream()
                .map(pending -> meansOtherRow(pending, image) ? marked(pending) : pending)
                .toList());
    }

    /** Returns the inserts whose rows exist. */
    private static List<PendingChange> findTaken(Connection sql, List<PendingChange> inserts) throws SQLException {
        List<PendingChange> taken = new ArrayList<>();
        for (List<PendingChange> ofTable : inserts.stream()
                .collect(Collectors.groupingBy(insert -> insert.change().table()))
                .values()) {
            Table keys = ofTable.getFirst().change().table().narrowedTo(List.of());
            for (int at = 0; at < ofTable.size(); ) {
                List<Value> ids = ofTable.subList(at, Math.min(ofTable.size(), at + ROWS_PER_QUERY)).stream()
                        .map(insert -> insert.key().id().value())
                        .toList();
                for (RowImage row : TableReader.find(sql, keys, ids)) {
                    PendingChange insert = ofTable.get(at++);
                    if (row.fields() != null) {
                        taken.add(insert);
                    }
                }
            }
        }
        return taken;
    }

    private boolean meansOtherRow(PendingChange pending, Image image) {
        RowChange change = pending.change();
        if (!change.table().hasSequenceKey() || change.isCollision() || change.isLoss() || !change.concernsRow()) {
            return false;
        }
        Span span = spans.get(pending.key());
        if (span != null && pending.sequence() >= span.insert && pending.sequence() <= span.last) {
            // A copy inserts the row with which the earlier insert has collided.
            return pending.sequence() == span.insert
                    || pending.commit() != ConnectorEvents.COPY_COMMIT
                    || !change.isInsert();
        }
        StoredCollision stored = change.isInsert() ? null : StoredCollision.find(feed.entries(), image, pending.key());
        return stored != null && stored.isUnknownTo(pending, image);
    }

    private static PendingChange marked(PendingChange pending) {
        RowChange change = pending.change();
        ConnectorEvent event = change.event();
        Value.Struct values = Objects.requireNonNullElse(event.after(), Value.Struct.EMPTY);
        return new PendingChange(pending.sequence(), new RowChange(change.table(), event.withConcurrentInsert(values)));
    }
}
