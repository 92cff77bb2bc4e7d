package io.ibid.postgres.pull;

import io.ibid.core.value.Value;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.Reread;
import io.ibid.postgres.store.StoredConfiguration;
import io.ibid.postgres.store.TableRecords;
import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.wal.BriefRead;
import io.ibid.postgres.wal.Pages;
import io.ibid.postgres.wal.TableReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a {@link Reread} while the stream runs. It first looks for the documents that have no row, and then reads
 * the rows, both in pages. A page waits until the stream has passed the time of its reading, and loses each row that
 * the stream brings meanwhile, so its other rows are then up to date.
 *
 * <p>The progress is stored after each page, and the stream keeps the rows before it current, so an interrupted backfill
 * resumes there. Confined to the pull's thread.
 */
final class Backfill {
    private static final Logger LOG = LoggerFactory.getLogger(Backfill.class);
    private static final int IDS_PER_PAGE = 2_000;

    private sealed interface Phase {}

    /**
     * @param after the last id that was looked up; null before the first
     * @param isLast whether this follows the rows. Until they are read, {@code RowIds} may miss a deletion
     */
    private record FindingAbsent(@Nullable Value after, boolean isLast) implements Phase {}

    private record ReadingRows(Pages pages) implements Phase {}

    private record Complete() implements Phase {}

    private record Page(List<RowImage> rows, Reread.Progress end, Phase next) {}

    private final ConnectorSession session;
    private final Connection sql;
    private final Table table;
    private final RowComparison comparison;

    /** As it is stored. */
    private Reread reread;

    /** What follows the waiting page. */
    private Phase phase;

    /** The waiting rows by id. The first page is empty: the stream must pass the rows of the table's old shape. */
    private final Map<Value, RowImage> page = new LinkedHashMap<>();

    /** The ids of the waiting rows by their locators. */
    private final Map<Value, Value> pageIds = new HashMap<>();

    private long pageLsn;
    private Reread.Progress pageEnd;

    /** The transactions that the stream has shown for this table since the last page, which readers may not see yet. */
    private final Set<Long> streamedXids = new HashSet<>();

    private Backfill(ConnectorSession session, Connection sql, Unconfirmed unconfirmed, Table table, Reread reread)
            throws SQLException {
        this.session = session;
        this.sql = sql;
        this.table = table;
        this.reread = reread;
        this.phase = new FindingAbsent(reread.progress().lastId(), false);
        this.comparison = new RowComparison(session, sql, unconfirmed, null, reread);
        this.pageEnd = reread.progress();
        this.pageLsn = session.positions().markStream(sql);
    }

    /** Starts the backfill of a table that needs one, or returns null. Referenced tables come first. */
    static @Nullable Backfill start(ConnectorSession session, Connection sql, Unconfirmed unconfirmed)
            throws SQLException {
        Map<String, Table> tables = session.tables();
        Map<String, Reread> rereads = session.store().configuration().tables().rereads();
        List<Table> due = new ArrayList<>(tables.values());
        due.removeIf(table -> !rereads.containsKey(table.collection()));
        if (due.isEmpty()) {
            return null;
        }
        Table table = Catalog.parentsFirst(sql, due).getFirst();
        Reread reread = rereads.getOrDefault(table.collection(), Reread.whole(""));
        LOG.info("Reading the table {} for {}, because {}", table.sqlName(), session, reread.reason());
        return new Backfill(session, sql, unconfirmed, table, reread);
    }

    void onStreamed(Table changed, RowImage row, long xid) {
        if (changed.collection().equals(table.collection())) {
            page.remove(row.id());
            streamedXids.add(xid);
        }
    }

    void onReplaced(Table changed, Value locator, long xid) {
        if (changed.collection().equals(table.collection())) {
            page.remove(pageIds.remove(locator));
            streamedXids.add(xid);
        }
    }

    /** Whether the table has changed again, so that the backfill must start over. */
    boolean isOutdated() {
        return !table.equals(session.tables().get(table.collection()))
                || !reread.equals(
                        session.store().configuration().tables().rereads().get(table.collection()));
    }

    boolean hasReadRowsOf(Table changed) {
        return phase instanceof FindingAbsent finding
                && finding.isLast
                && changed.collection().equals(table.collection())
                && !isOutdated();
    }

    boolean isComplete() {
        return phase instanceof Complete;
    }

    /** Stores the waiting page if the stream has passed it, and reads the next. Returns the checkpoint afterwards. */
    ConnectorCheckpoint advance(ConnectorCheckpoint stored) throws SQLException, InterruptedException {
        if (stored.lsn() < pageLsn) {
            return stored;
        }
        StoredConfiguration configuration = session.store().configuration();
        ConnectorCheckpoint after = stored;
        if (!page.isEmpty()) {
            if (reread.isStale()) {
                configuration.listLosses();
            }
            after = comparison.settle(stored, stored, table, List.copyOf(page.values()));
            page.clear();
        }
        storeProgress(configuration);
        // Without a page, the table is locked or has changed again, and the next heartbeat brings another attempt.
        Page next = BriefRead.after(sql, streamedXids, this::nextPage);
        if (next == null) {
            return after;
        }
        streamedXids.clear();
        phase = next.next;
        pageEnd = next.end;
        pageIds.clear();
        for (RowImage row : next.rows) {
            page.put(row.id(), row);
            if (row.locator() != null) {
                pageIds.put(row.locator(), row.id());
            }
        }
        if (isComplete()) {
            // The stream has not passed the query that has found no further row.
            after = session.store()
                    .writer()
                    .commit(after, after.withPull(session.ledger().markReads(sql, after.pull())));
            finish(configuration);
        } else {
            pageLsn = session.positions().markStream(sql);
        }
        return after;
    }

    private void storeProgress(StoredConfiguration configuration) throws InterruptedException {
        Reread running = reread;
        Reread.Progress progress = pageEnd;
        configuration.updateTables(records -> records.withProgress(table.collection(), running, progress));
        reread = running.with(progress);
    }

    private Page nextPage() throws SQLException {
        if (phase instanceof ReadingRows(Pages pages)) {
            List<RowImage> rows = pages.next();
            Phase last = table.locator().isEmpty() ? new Complete() : new FindingAbsent(null, true);
            return new Page(rows, new Reread.Progress(null, pages.position()), rows.isEmpty() ? last : phase);
        }
        FindingAbsent finding = (FindingAbsent) phase;
        List<String> lastKey = reread.progress().lastKey();
        List<Value> ids = reread.isStale() && (lastKey.isEmpty() || finding.isLast)
                ? ConnectedDocuments.ids(session.store().database(), table.collection(), finding.after, IDS_PER_PAGE)
                : List.of();
        if (!ids.isEmpty()) {
            return new Page(
                    TableReader.findAbsent(sql, table, ids),
                    finding.isLast ? pageEnd : new Reread.Progress(ids.getLast(), List.of()),
                    new FindingAbsent(ids.getLast(), finding.isLast));
        }
        if (finding.isLast) {
            return new Page(List.of(), pageEnd, new Complete());
        }
        List<String> files = reread.partitions();
        String condition = files == null
                ? "true"
                : Catalog.partitionCondition(
                        sql, files.stream().map(Long::valueOf).toList());
        return new Page(List.of(), pageEnd, new ReadingRows(new Pages(sql, table, condition, lastKey)));
    }

    private void finish(StoredConfiguration configuration) throws InterruptedException {
        String collection = table.collection();
        TableRecords.Repair repair = session.store().repairEndingNow();
        configuration.updateTables(records -> {
            if (!reread.equals(records.rereads().get(collection))) {
                return records;
            }
            return (reread.isStale() ? records.withRepair(collection, repair) : records).withoutReread(collection);
        });
    }
}
