package io.ibid.postgres.pull;

import io.ibid.core.crdt.Dot;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.PushLedger;
import io.ibid.postgres.session.RejectionBackups;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorEntries;
import io.ibid.postgres.store.ConnectorThreshold;
import io.ibid.postgres.store.RejectedWrite;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import io.ibid.server.feed.Connector;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Ends a resync by listing each rejection that PostgreSQL has and the store lacks. The ledger covers a rejected write, so no
 * push lists it when a device brings it back. An interrupted pass can be repeated. Used once, on the pull's thread.
 */
final class LostRejections {
    private static final int PAGE = 1_000;

    private final ConnectorSession session;
    private final Connection sql;
    private final RejectionBackups backups;
    private final Unconfirmed unconfirmed;
    private ConnectorCheckpoint stored;

    /** @param sql has autocommit */
    LostRejections(ConnectorSession session, Connection sql, ConnectorCheckpoint stored) {
        this.session = session;
        this.sql = sql;
        this.stored = stored;
        this.backups = new RejectionBackups(session.slot(), sql);
        this.unconfirmed = new Unconfirmed(session.feed(), stored.confirmed());
    }

    /** Returns the checkpoint afterwards. */
    ConnectorCheckpoint listAgain() throws SQLException, InterruptedException {
        Set<UUID> known = session.feed().read(this::knownNames);
        for (List<UUID> page = backups.namesAfter(null); !page.isEmpty(); page = backups.namesAfter(page.getLast())) {
            settle(page.stream().filter(name -> !known.contains(name)).toList());
        }
        return stored;
    }

    private Set<UUID> knownNames(Image image) {
        ConnectorEntries keys = session.feed().entries();
        Set<UUID> names = new HashSet<>();
        for (List<DocumentId> page = RejectedWrite.ids(keys, image, null, PAGE);
                !page.isEmpty();
                page = RejectedWrite.ids(keys, image, page.getLast(), PAGE)) {
            names.addAll(RejectedWrite.backupNames(keys, image, page));
        }
        return names;
    }

    private void settle(List<UUID> names) throws SQLException, InterruptedException {
        List<RejectionListing> lost = new ArrayList<>();
        List<UUID> needless = new ArrayList<>();
        List<UUID> lostRetries = new ArrayList<>();
        long bytes = 0;
        for (UUID name : names) {
            RejectionBackups.Stored found = backups.find(name);
            if (found == null) {
                continue;
            }
            ConnectorEvent write = found.backup().write();
            Table table = session.tables().get(write.key().collection());
            RejectionListing listing = found.backup().toListing(table);
            Dot retry = found.retry();
            if (retry == null ? isDismissed(listing) || isPushedAgain(table, write) : isPushed(retry, table, write)) {
                needless.add(name);
            } else if (retry == null || !isPending(retry, table, write)) {
                lost.add(listing);
                if (retry != null) {
                    lostRetries.add(name);
                }
                bytes += WaitingWrite.sizeOf(write);
            }
            if (ConnectorThreshold.CONNECTOR_PUSH_BYTES.isReachedBy(bytes)) {
                list(lost);
                lost = new ArrayList<>();
                bytes = 0;
            }
        }
        list(lost);
        backups.unmarkRetried(lostRetries);
        backups.remove(needless);
    }

    private void list(List<RejectionListing> lost) throws InterruptedException {
        if (!lost.isEmpty()) {
            stored = session.store()
                    .writer()
                    .commit(stored, stored, (head, documents) -> lost.forEach(documents::listAgain));
        }
    }

    private boolean isDismissed(RejectionListing listing) {
        DocumentKey key = new DocumentKey(Connector.REJECTIONS, listing.documentId());
        return session.feed().read(image -> {
            Record record = image.record(key);
            return record == null ? EvictedVersion.find(image, key) != null : !record.isVisible(true);
        });
    }

    /** Whether a resync that keeps Ibid has dropped the write's event, and delivers the write with its document. */
    private boolean isPushedAgain(@Nullable Table table, ConnectorEvent write) {
        return table != null
                && Objects.requireNonNull(stored.copy()).documentWins(table, true)
                && write.writes().stream().allMatch(each -> isInDocument(each.dot(), write.key()))
                && !hasPendingEvent(
                        write.key(),
                        event -> event.commit() != ConnectorEvents.COPY_COMMIT
                                && event.writes().stream().anyMatch(write.writes()::contains));
    }

    /** A retry that a device brings back changes nothing if the restored document still has the rejected values. */
    private boolean isPending(Dot retry, @Nullable Table table, ConnectorEvent rejected) {
        return hasPendingEvent(
                rejected.key(),
                event -> event.writes().stream()
                                .map(FieldWrite::dot)
                                .anyMatch(dot -> dot.actor().equals(retry.actor()) && dot.hlc() >= retry.hlc())
                        && (table == null
                                || event.before() == null
                                || event.after() == null
                                || new RowChange(table, event)
                                        .writtenColumns().stream()
                                                .anyMatch(new RowChange(table, rejected).writtenColumns()::contains)));
    }

    private boolean hasPendingEvent(DocumentKey key, Predicate<ConnectorEvent> test) {
        return session.feed().read(image -> {
            unconfirmed.catchUp(image);
            return unconfirmed.eventsOf(image, key).anyMatch(test);
        });
    }

    private boolean isInDocument(Dot dot, DocumentKey key) {
        return session.feed().read(image -> {
            Record record = image.record(key);
            return record != null && record.vv().covers(dot);
        });
    }

    /** A retry that only increments has its entry under a counter. */
    private boolean isPushed(Dot retry, @Nullable Table table, ConnectorEvent rejected) throws SQLException {
        List<FieldWrite> writes = new ArrayList<>(List.of(new FieldWrite(Path.ROOT, retry, null)));
        Stream.concat(
                        Stream.ofNullable(rejected.after()).flatMap(after -> ColumnValues.names(after).stream()),
                        Stream.ofNullable(table)
                                .flatMap(present -> present.columns().stream())
                                .map(Column::name))
                .forEach(field ->
                        writes.add(new FieldWrite(Path.of(field), retry, new FieldWrite.CounterShare(0, 0, 0, 0))));
        PushLedger.Entries entries = session.ledger().lookUp(sql, Map.of(rejected.key(), writes));
        return writes.stream().anyMatch(write -> {
            PushLedger.Entry entry = entries.of(rejected.key(), write);
            return entry != null && entry.covers(write);
        });
    }
}
