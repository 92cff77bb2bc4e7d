package io.ibid.postgres.pull;

import io.ibid.core.crdt.CounterStarts;
import io.ibid.core.crdt.Dot;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.SurvivingWrites;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.PushLedger;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.store.CopyPlan;
import io.ibid.postgres.store.WriteNotes;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.wal.BriefRead;
import io.ibid.postgres.wal.TableReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gathers the facts for each {@link RowConflict} of a batch of rows, and returns its listing. Confined to the pull's thread. */
final class ResyncLosses {
    private static final String ROLLED_BACK =
            "a resync has kept the values of PostgreSQL; it had these before its rollback, and they may be outdated";

    private final ConnectorSession session;
    private final CopyPlan plan;
    private final Table table;
    private final Unconfirmed unconfirmed;
    private final RowConflict.Layout layout;
    private final PushLedger.Entries ledger;
    private final long expiredBeforeMs;
    private final boolean isAfterRollback;

    /** The rows that nobody has written since the connector's last contact. */
    private final Set<Value> unchangedIds;

    /** Reads the ledger before the write lock is taken. A write that arrives meanwhile is pending, and needs no entry. */
    ResyncLosses(
            ConnectorSession session,
            Connection sql,
            CopyPlan plan,
            Table table,
            List<RowImage> rows,
            Unconfirmed unconfirmed)
            throws SQLException {
        this.session = session;
        this.plan = plan;
        this.unconfirmed = unconfirmed;
        this.isAfterRollback = session.store().configuration().isRolledBack();
        this.table = table;
        this.layout = RowConflict.Layout.of(table);
        this.expiredBeforeMs =
                isExact() ? session.ledger().expiredBeforeMs(session.scheduler().nowMs()) : 0;
        Map<DocumentKey, List<FieldWrite>> writes = session.feed().read(image -> writesOf(image, rows));
        writes.values().removeIf(List::isEmpty);
        this.ledger = session.ledger().lookUp(sql, writes);
        long contact = session.store().configuration().contactXid();
        List<Value> ids = writes.keySet().stream().map(key -> key.id().value()).toList();
        Set<Value> unchanged = contact <= 0 || ids.isEmpty()
                ? null
                : BriefRead.after(sql, List.of(), () -> TableReader.findUnchanged(sql, table, ids, contact));
        this.unchangedIds = unchanged == null ? Set.of() : unchanged;
    }

    boolean isAfterRollback() {
        return isAfterRollback;
    }

    private boolean isExact() {
        return plan.undelivered() != CopyPlan.Undelivered.UNKNOWN;
    }

    boolean mayHaveLost(Image image, Record record) {
        return plan.listsLosses() || !record.isVisible(true) || !unconfirmed.hasNothingFor(image, record.key());
    }

    private Map<DocumentKey, List<FieldWrite>> writesOf(Image image, List<RowImage> rows) {
        Map<DocumentKey, List<FieldWrite>> writes = new HashMap<>();
        for (RowImage row : rows) {
            DocumentKey key;
            try {
                key = new DocumentKey(table.collection(), DocumentId.of(row.id()));
            } catch (IbidException invalid) {
                continue; // the commit lists the row
            }
            Record record = image.record(key);
            if (record != null && mayHaveLost(image, record)) {
                List<FieldWrite> all = new ArrayList<>(session.ledger().survivingWrites(record));
                all.addAll(losingInserts(record));
                all.addAll(WriteNotes.read(session.feed().entries(), image, key));
                writes.put(key, all);
            }
        }
        return writes;
    }

    /** Two inserts of one sequence key mean two rows, so the one that has lost the merge is still a user's work. */
    private List<FieldWrite> losingInserts(Record record) {
        return table.hasSequenceKey() ? session.ledger().losingInserts(record) : List.of();
    }

    /**
     * @param stored the row as PostgreSQL has it
     * @param replayed that row with the pending events replayed on it
     */
    RowConflict conflict(
            Image head,
            Record record,
            Value.@Nullable Struct stored,
            Value.@Nullable Struct replayed,
            Value.@Nullable Struct document) {
        DocumentKey key = record.key();
        List<FieldWrite> all = new ArrayList<>(session.ledger().survivingWrites(record));
        List<FieldWrite> hidden = plan.kind() == CopyPlan.Kind.KEEP_POSTGRES && replayed != null && document != null
                ? hiddenWrites(head, key, all)
                : List.of();
        Value.Struct row = stored != null && replayed != null && hasPendingReinsert(head, key)
                ? withoutWrites(hidden, replayed, stored)
                : replayed;
        if (unconfirmed.eventsOf(head, key).anyMatch(event -> event.concurrentInsert() != null)) {
            all.addAll(losingInserts(record));
        }
        if (!plan.listsLosses() && document != null) {
            return new RowConflict(layout, row, document, hidden, isExact());
        }
        List<FieldWrite> surviving = plan.listsLosses() || record.isTombstone() ? all : deletionsAmong(all);
        List<FieldWrite> notes =
                record.isVisible(true) ? WriteNotes.read(session.feed().entries(), head, key) : List.of();
        Map<FieldWrite, PushLedger.Entry> entries = new HashMap<>();
        Stream.concat(surviving.stream(), notes.stream()).forEach(write -> {
            PushLedger.Entry entry = ledger.of(key, write);
            if (entry != null) {
                boolean isOfEarlierLife = entry.total() != 0
                        && !entry.covers(write)
                        && SurvivingWrites.isReinsertedAfter(record.document(), entry.hlc());
                entries.put(write, isOfEarlierLife ? new PushLedger.Entry(entry.hlc(), entry.epochHlc(), 0) : entry);
            }
        });
        // An insert and its deletion cancel out if PostgreSQL has neither. A row with that key is of another insert.
        boolean isCancelled = record.isTombstone()
                && entries.isEmpty()
                && CounterStarts.withoutShared(record.vv()).size() == 1;
        // The second deletion of a document makes no event, and so has no entry.
        boolean isDeletedBefore = !plan.listsLosses()
                && entries.entrySet().stream().anyMatch(each -> each.getValue().covers(each.getKey()));
        List<FieldWrite> lost = isCancelled || isDeletedBefore
                ? List.of()
                : LostWrites.find(
                        surviving,
                        notes,
                        unconfirmed
                                .eventsOf(head, key)
                                .flatMap(ResyncLosses::deliveredBy)
                                .toList(),
                        entries,
                        expiredBeforeMs);
        return new RowConflict(
                layout,
                row,
                document,
                Stream.concat(lost.stream(), hidden.stream()).distinct().toList(),
                isExact());
    }

    /**
     * Returns the undelivered writes that have set a field back to the value that the server had. Their pending events
     * show no change, although the row has another value after a restore of either side.
     */
    private List<FieldWrite> hiddenWrites(Image head, DocumentKey key, List<FieldWrite> surviving) {
        return unconfirmed
                .eventsOf(head, key)
                .flatMap(LostWrites::withoutEffect)
                .filter(surviving::contains)
                .filter(write -> {
                    PushLedger.Entry pushed = ledger.of(key, write);
                    return pushed == null || !pushed.covers(write);
                })
                .toList();
    }

    private boolean hasPendingReinsert(Image head, DocumentKey key) {
        return unconfirmed.eventsOf(head, key).skip(1).anyMatch(event -> event.before() == null);
    }

    /** A document that returns after its eviction replays as a whole, although the push will skip its hidden writes. */
    private static Value.Struct withoutWrites(List<FieldWrite> hidden, Value.Struct replayed, Value.Struct stored) {
        Map<Path, Value> unchanged = new HashMap<>();
        for (FieldWrite write : hidden) {
            Value value = write.path().valueIn(stored);
            if (!ColumnValues.areSame(value, write.path().valueIn(replayed))) {
                unchanged.put(write.path(), value);
            }
        }
        return Path.setAll(replayed, unchanged);
    }

    /** The removal of a field shares its dot with a write to that field. */
    private static List<FieldWrite> deletionsAmong(List<FieldWrite> writes) {
        Set<Dot> ofFields = writes.stream()
                .filter(write -> write.path().depth() > 0)
                .map(FieldWrite::dot)
                .collect(Collectors.toSet());
        return writes.stream().filter(write -> !ofFields.contains(write.dot())).toList();
    }

    /** The event of a merged husk names the deletion, but does not deliver it. */
    private static Stream<FieldWrite> deliveredBy(ConnectorEvent event) {
        boolean isMergedHusk = event.isHusk() && event.origin() == ConnectorEvent.Origin.MERGE;
        return event.writes().stream()
                .filter(write -> !isMergedHusk || write.path().depth() > 0);
    }

    /** Whether the backend may have written a row after its lost writes. */
    boolean mayBeNewer(Record record) {
        // The contact of a lost server may follow both a hidden write and the backend's.
        return !unchangedIds.contains(record.key().id().value()) || (!plan.listsLosses() && record.isVisible(true));
    }

    /** Returns the versions of a document before each of these events. */
    static Stream<Value.Struct> versionsBefore(@Nullable Unconfirmed events, Image head, DocumentKey key) {
        return events == null
                ? Stream.empty()
                : events.eventsOf(head, key)
                        .filter(event -> event.origin() != ConnectorEvent.Origin.LOSS)
                        .flatMap(event -> Stream.ofNullable(event.before()));
    }

    /**
     * Returns the listing of the values that a row replaces after a rollback, or null if there are none. The backend may
     * have written the row since, and so no retry writes them.
     *
     * @param row with the pending events replayed on it
     * @param listed the document's lost writes of devices, whose values are left out
     */
    @Nullable
    RejectionListing listingOfRollback(
            Image head, DocumentKey key, Value.@Nullable Struct row, @Nullable RejectionListing listed) {
        Value.Struct document = ConnectedDocuments.document(head, key);
        if (!isAfterRollback
                || plan.kind() != CopyPlan.Kind.KEEP_POSTGRES
                || document == null
                || (row == null && listed != null)) {
            return null;
        }
        Value.Struct kept = Objects.requireNonNullElse(row, Value.Struct.EMPTY);
        ConnectorEvent retry = listed == null ? null : listed.write();
        Value.Struct explained = retry == null ? kept : Objects.requireNonNullElse(retry.after(), kept);
        Value.Struct lost = kept;
        for (Column column : table.columns()) {
            Value value = document.get(column.name());
            boolean followsFromRetry = listed != null && layout.computed().contains(column.name());
            if (!(value instanceof Value.Missing)
                    && !followsFromRetry
                    && !ColumnValues.areSame(value, explained.get(column.name()))) {
                lost = ColumnValues.areSame(value, kept.get(column.name())) ? lost : lost.with(column.name(), value);
            }
        }
        if (row != null && lost.equals(kept)) {
            return null;
        }
        ConnectorEvent event = new ConnectorEvent(
                ConnectorEvents.COPY_COMMIT, key, kept, lost, false, ConnectorEvent.Origin.LOSS, List.of());
        // The document's other listing has the time of the resync in its id.
        return RejectionListing.ofResync(plan.startedMs() + 1, null, event, ROLLED_BACK);
    }

    /** Returns null if nobody loses work. */
    @Nullable
    RejectionListing listing(Record record, RowConflict.Outcome outcome, List<FieldWrite> writes) {
        if (outcome.reason() == RowConflict.Reason.NO_LOSS) {
            return null;
        }
        boolean isHusk = !record.isVisible(true) && outcome.before() != null && outcome.after() != null;
        ConnectorEvent lost = new ConnectorEvent(
                record.commit(),
                record.key(),
                outcome.before(),
                outcome.after(),
                isHusk,
                // No retry repeats a loss.
                outcome.reason() == RowConflict.Reason.OVERTAKEN_DELETION
                        ? ConnectorEvent.Origin.LOSS
                        : ConnectorEvent.Origin.MERGE,
                writes);
        return RejectionListing.ofResync(plan.startedMs(), table, lost, outcome.reason().message);
    }
}
