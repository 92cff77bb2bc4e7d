package io.ibid.postgres.push;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.session.SqlErrors;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.store.ConnectorStore;
import io.ibid.postgres.store.Reread;
import io.ibid.postgres.store.RetryNote;
import io.ibid.postgres.store.StoredConfiguration;
import io.ibid.postgres.store.TableRecords;
import io.ibid.postgres.store.UndoneFields;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.wal.BriefRead;
import io.ibid.postgres.wal.TableReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the writes that would overwrite a value which their author has not seen. After a migration or during a halt, a
 * document is stale until it is read again. So a write of that time applies only if the row still has the values that
 * it replaces, as in a compare-and-set. Increments always apply. Confined to the push's thread.
 */
public final class StaleWrites {
    public static final Refusal STALE = new Refusal(
            "40001", null, "the write was made while the document was behind its row, which has other values by now");

    private static final int ROWS_PER_QUERY = 200;
    private static final int TAINTED_MAX = 10_000;

    private final StoredConfiguration configuration;
    private final ConnectorFeed feed;

    /** The documents whose last write was stale. They show its values until it is undone, so the next may build on them. */
    private final SequencedSet<DocumentKey> tainted = new LinkedHashSet<>();

    /** @param mayCorrect whether only an eviction makes the change suspect, so that it may replace the value of an undo */
    private record SuspectChange(PendingChange pending, boolean mayCorrect) {}

    StaleWrites(ConnectorStore store) {
        this.configuration = store.configuration();
        this.feed = store.feed();
    }

    /**
     * Marks the stale columns of updates, whose other writes may still pass. Removes the other stale changes from the
     * list, and returns their refusals.
     */
    Map<PendingChange, Refusal> removeStale(Connection sql, List<PendingChange> changes) throws SQLException {
        Map<PendingChange, Refusal> stale = find(sql, changes);
        if (!stale.isEmpty()) {
            Map<Long, PendingChange> marked = new HashMap<>();
            stale.keySet().stream()
                    .filter(change -> !change.staleColumns().isEmpty())
                    .forEach(change -> marked.put(change.sequence(), change));
            marked.values().forEach(stale::remove);
            changes.removeIf(stale::containsKey);
            changes.replaceAll(change -> marked.getOrDefault(change.sequence(), change));
        }
        return stale;
    }

    /**
     * Returns the stale ones among changes that are in their order, an update with its stale columns. It reads no row
     * unless one may be stale.
     */
    Map<PendingChange, Refusal> find(Connection sql, List<PendingChange> changes) throws SQLException {
        // A retry has compared its write with the document, which may be behind the row.
        Set<Long> retries = RetryNote.retriesAmong(feed, changes);
        Set<Long> outdated = feed.read(image -> changes.stream()
                .filter(pending -> precedesEvicted(pending.change().event(), image))
                .map(PendingChange::sequence)
                .collect(Collectors.toSet()));
        TableRecords records = configuration.tables();
        Map<String, Reread> rereads = records.rereads();
        Map<Table, Map<Value, List<SuspectChange>>> suspects = new HashMap<>();
        for (PendingChange pending : changes) {
            ConnectorEvent event = pending.change().event();
            Table table = pending.change().table();
            Value id = event.key().id().value();
            Reread reread = rereads.get(table.collection());
            boolean mayBeBehindRow = tainted.contains(event.key())
                    || retries.contains(pending.sequence())
                    || (reread != null && reread.isStale())
                    || precedes(event, records.repair(table.collection()));
            boolean isOutdated = outdated.contains(pending.sequence());
            boolean isSuspect = mayBeBehindRow
                    || isOutdated
                    || suspects.getOrDefault(table, Map.of()).containsKey(id);
            if (isSuspect && event.commit() != ConnectorEvents.COPY_COMMIT) {
                suspects.computeIfAbsent(table, any -> new LinkedHashMap<>())
                        .computeIfAbsent(id, any -> new ArrayList<>())
                        .add(new SuspectChange(pending, isOutdated && !mayBeBehindRow));
            }
        }
        Map<PendingChange, Refusal> stale = new TreeMap<>(Comparator.comparingLong(PendingChange::sequence));
        for (Map.Entry<Table, Map<Value, List<SuspectChange>>> entry : suspects.entrySet()) {
            try {
                check(sql, entry.getKey(), entry.getValue(), stale);
            } catch (SQLException e) {
                if (!BriefRead.isOfMigration(e) || !sql.getAutoCommit()) {
                    throw e;
                }
                Refusal unchecked = new Refusal(e.getSQLState(), null, SqlErrors.describe(e), true);
                entry.getValue()
                        .values()
                        .forEach(all -> all.forEach(suspect -> stale.put(suspect.pending(), unchecked)));
            }
        }
        return stale;
    }

    private void check(
            Connection sql, Table table, Map<Value, List<SuspectChange>> byId, Map<PendingChange, Refusal> stale)
            throws SQLException {
        List<Value> ids = List.copyOf(byId.keySet());
        for (int from = 0; from < ids.size(); ) {
            for (RowImage row :
                    TableReader.find(sql, table, ids.subList(from, Math.min(ids.size(), from + ROWS_PER_QUERY)))) {
                check(row, byId.getOrDefault(ids.get(from++), List.of()), stale);
            }
        }
    }

    /** Whether an update has a new assignment that a later write may have beaten, had the server not evicted that one. */
    private static boolean precedesEvicted(ConnectorEvent event, Image image) {
        boolean isMergedUpdate =
                event.origin() == ConnectorEvent.Origin.MERGE && event.before() != null && event.after() != null;
        EvictedVersion evicted = isMergedUpdate ? EvictedVersion.find(image, event.key()) : null;
        return evicted != null
                && event.writes().stream()
                        .anyMatch(write -> write.share() == null
                                && !evicted.version().covers(write.dot())
                                && write.dot().hlc() < evicted.version().maxHlc());
    }

    private static boolean precedes(ConnectorEvent event, TableRecords.@Nullable Repair repair) {
        return repair != null
                && (event.commit() <= repair.commit()
                        || event.writes().stream()
                                .anyMatch(write ->
                                        HybridClock.milliseconds(write.dot().hlc()) <= repair.timeMs()));
    }

    private void check(RowImage found, List<SuspectChange> ofDocument, Map<PendingChange, Refusal> stale) {
        Value row = found.fields() == null ? Value.MISSING : found.fields();
        for (SuspectChange suspect : ofDocument) {
            PendingChange pending = suspect.pending();
            RowChange change = pending.change();
            Value next = change.patch().applyTo(row);
            DocumentKey key = change.event().key();
            List<Column> unseen =
                    row instanceof Value.Struct present ? overwrittenUnseen(suspect, present, next) : List.of();
            if (unseen.isEmpty()) {
                row = next;
                tainted.remove(key);
                continue;
            }
            tainted.addLast(key);
            if (change.isInsert() || !(next instanceof Value.Struct rest && row instanceof Value.Struct present)) {
                stale.put(pending, STALE);
                continue;
            }
            stale.put(new PendingChange(pending.sequence(), change, unseen), STALE);
            for (Column column : unseen) {
                rest = rest.with(column.name(), present.get(column.name()));
            }
            row = rest;
        }
        while (tainted.size() > TAINTED_MAX) {
            tainted.removeFirst();
        }
    }

    /** @param next the row after the change, or a missing value */
    private List<Column> overwrittenUnseen(SuspectChange suspect, Value.Struct row, Value next) {
        RowChange change = suspect.pending().change();
        List<Column> unseen = new ArrayList<>();
        for (Column column : change.table().columns()) {
            Value seen = change.oldValue(column);
            Value present = row.get(column.name());
            boolean isOverwritten = next instanceof Value.Struct after
                    ? change.increment(column) == null && differs(seen, present, after.get(column.name()))
                    : !(seen instanceof Value.Missing) && !ColumnValues.areSame(seen, present);
            if (isOverwritten && !(suspect.mayCorrect() && correctsUndo(change, column, present))) {
                unseen.add(column);
            }
        }
        return unseen;
    }

    private boolean correctsUndo(RowChange change, Column column, Value inRow) {
        ConnectorEvent event = change.event();
        return feed.read(image -> new UndoneFields(feed.entries(), image, event.key()))
                .isCorrectedBy(event, change.field(column), inRow);
    }

    /** Of an object, only the written members count. */
    private static boolean differs(Value seen, Value present, Value next) {
        if (ColumnValues.areSame(present, next)) {
            return false;
        }
        if (seen instanceof Value.Struct old
                && present instanceof Value.Struct now
                && next instanceof Value.Struct wanted) {
            return ColumnValues.names(now).stream()
                    .anyMatch(name -> differs(old.get(name), now.get(name), wanted.get(name)));
        }
        return !ColumnValues.areSame(seen, present);
    }
}
