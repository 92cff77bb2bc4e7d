package io.ibid.core.live;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.LiveReading;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cached rows of one query as of one commit, kept up to date change by change. The window holds all rows or, with a
 * LIMIT, the first ones and some spare rows.
 *
 * <p>With a LIMIT, the window holds every row up to {@code bound}, and later rows are unknown. So a changed row before
 * the bound is inserted and one after it is ignored, and neither needs a read of the store. Each row that leaves
 * shrinks the window. The spare rows beyond the limit replace such rows. When they are used up, the window is exhausted
 * and must be loaded again. There are at least as many spare rows as result rows, so a query of n rows runs at most
 * once in n changes. A window of groups holds all rows, since all groups are kept anyway.
 *
 * <p>One thread at a time. The trees that the window returns may be read by any thread.
 */
final class Window implements KeptResult {
    private final LiveReading reading;
    private final List<Warning> textWarnings;

    /** The first warnings about documents that do not fit the schema. Each stays until its document is examined again. */
    private final List<Warning> misfits = new ArrayList<>(0);

    private final Comparator<Entry> order;
    private final long offset;
    /** The exclusive end position of the result; at least the offset. */
    private final long end;

    private final long capacity;
    private final Map<DocumentId, Entry> byId = new LinkedHashMap<>();
    /**
     * Whether the query has neither OFFSET nor LIMIT, so that the window need not know the position of a changed row.
     */
    private final boolean whole;

    /** For a whole result, its last published version. The later changes are in {@link #changes}. */
    private TreeVersion version;

    private List<TreeVersion.Change> changes = new ArrayList<>();

    /** The rows of a result with OFFSET or LIMIT. */
    private EntryTree.@Nullable Node tree;
    /** The last entry up to which all rows are known; null if all rows are known. */
    private @Nullable Entry bound;

    private long bytes;

    /** The first sort key that was a date, or MISSING. */
    private Value firstDate = Value.MISSING;

    private boolean mayMixOffsets;

    Window(LiveSelect select) {
        reading = select.reading();
        textWarnings = select.statement().textWarnings();
        order = Entry.order(select);
        offset = select.offset();
        end = sum(offset, select.limit());
        long spareRows =
                QueryThreshold.OBSERVER_SPARE_ROWS.isExceededBy(end) ? end : QueryThreshold.OBSERVER_SPARE_ROWS.value();
        capacity = select.isGroupWise() ? Long.MAX_VALUE : sum(end, spareRows);
        whole = offset == 0 && end == Long.MAX_VALUE;
        version = new TreeVersion(null, order);
    }

    private static long sum(long a, long b) {
        return a > Long.MAX_VALUE - b ? Long.MAX_VALUE : a + b;
    }

    /**
     * Loads a window from a snapshot. Blocks, so it must not run on the loop. The caller releases the memory that is
     * reserved from the limits.
     *
     * @return null if the window would exceed its memory limit
     */
    static @Nullable Window load(LiveSelect select, Source source, Loads.LoadLimits limits) {
        Window window = new Window(select);
        try (Result rows = select.load(window.rowsToLoad(), source, limits)) {
            for (ResultRow row = rows.next(); row != null; row = rows.next()) {
                Row document = row.document();
                if (document == null) {
                    throw new AssertionError("a row that is no document");
                }
                window.put(Entry.of(document.documentId(), document, window.reading));
                if (!limits.admits(window)) {
                    return null;
                }
            }
            window.warn(rows.warnings());
            window.warn(window.reading.takeWarnings());
        }
        window.version(); // builds the tree here, off the loop
        return window;
    }

    /** Returns one more than the capacity, so that a load finds out whether later rows exist. */
    long rowsToLoad() {
        return sum(capacity, 1);
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public boolean isExhausted() {
        return bound != null && EntryTree.size(tree) < end;
    }

    @Override
    public boolean change(DocumentId id, @Nullable Row before, @Nullable Row after) {
        if (!misfits.isEmpty()) {
            misfits.removeIf(warning -> id.value().equals(warning.id()));
        }
        boolean changed = after == null ? remove(id) : put(Entry.of(id, after, reading));
        warn(reading.takeWarnings());
        if (mayMixOffsets) {
            // The trees are built later and by any thread, so their comparisons must not fail.
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION, "only a run can check the order of dates with different offsets");
        }
        return changed;
    }

    boolean warnsOf(DocumentId id) {
        return !misfits.isEmpty()
                && misfits.stream().anyMatch(warning -> id.value().equals(warning.id()));
    }

    /** Adds those warnings that concern a document to the following results. */
    void warn(List<Warning> warnings) {
        for (Warning warning : warnings) {
            if (warning.id() != null
                    && !misfits.contains(warning)
                    && !QueryThreshold.STATEMENT_WARNINGS.isReachedBy(textWarnings.size() + misfits.size())) {
                misfits.add(warning);
            }
        }
    }

    @Override
    public LiveResult asOf(long commit) {
        if (misfits.isEmpty()) {
            return asOf(commit, textWarnings);
        }
        List<Warning> all = new ArrayList<>(textWarnings);
        all.addAll(misfits);
        return asOf(commit, all);
    }

    LiveResult asOf(long commit, List<Warning> warnings) {
        return new LiveResult(commit, version(), offset, end, warnings);
    }

    /** Returns the current rows. */
    TreeVersion version() {
        if (!whole) {
            return new TreeVersion(tree, order);
        }
        if (!changes.isEmpty()) {
            version = new TreeVersion(version, changes);
            changes = new ArrayList<>();
            if (version.isFarBehind()) {
                version.tree();
            }
        }
        return version;
    }

    /**
     * Inserts a document's new row, and removes its old one.
     *
     * @return whether the result has changed
     */
    boolean put(Entry entry) {
        entry.keys().forEach(this::noteOffset);
        Entry old = byId.get(entry.id());
        if (whole) {
            return putInWhole(old, entry);
        }
        if (old != null && order.compare(old, entry) == 0) {
            return replace(old, entry);
        }
        long oldRank = old == null ? end : drop(old);
        if (bound != null && order.compare(entry, bound) > 0) {
            return isSeen(end, oldRank);
        }
        tree = EntryTree.add(tree, entry, order);
        byId.put(entry.id(), entry);
        bytes += entry.bytes();
        long rank = rank(entry);
        trim();
        return isSeen(rank, oldRank);
    }

    private void noteOffset(Value key) {
        if (firstDate instanceof Value.Missing && DateOrder.mayBeZoned(key)) {
            firstDate = key;
        }
        mayMixOffsets |= DateOrder.mayDifferInOffset(firstDate, key);
    }

    private boolean putInWhole(@Nullable Entry old, Entry entry) {
        if (old != null && old.hasSameRow(entry) && order.compare(old, entry) == 0) {
            return false;
        }
        changes.add(new TreeVersion.Change(old, entry));
        byId.put(entry.id(), entry);
        bytes += entry.bytes() - (old == null ? 0 : old.bytes());
        return true;
    }

    /** Replaces an entry by one that has the same position. */
    private boolean replace(Entry old, Entry entry) {
        if (old.hasSameRow(entry)) {
            return false;
        }
        tree = EntryTree.replace(tree, entry, order);
        byId.put(entry.id(), entry);
        bytes += entry.bytes() - old.bytes();
        long rank = rank(entry);
        return isSeen(rank, rank);
    }

    private long rank(Entry entry) {
        return EntryTree.rank(tree, entry, order);
    }

    /**
     * Returns whether a move between two positions changes the rows from offset to end. Equal positions mean an update
     * at that position.
     */
    private boolean isSeen(long rank, long oldRank) {
        return Math.max(rank, oldRank) >= offset && Math.min(rank, oldRank) < end;
    }

    /**
     * Removes a document's row, if the window has one.
     *
     * @return whether the result has changed
     */
    boolean remove(DocumentId id) {
        if (whole) {
            Entry removed = byId.remove(id);
            if (removed != null) {
                changes.add(new TreeVersion.Change(removed, null));
                bytes -= removed.bytes();
            }
            return removed != null;
        }
        Entry old = byId.get(id);
        return old != null && isSeen(end, drop(old));
    }

    private long drop(Entry entry) {
        long rank = rank(entry);
        tree = EntryTree.remove(tree, entry, order);
        byId.remove(entry.id());
        bytes -= entry.bytes();
        return rank;
    }

    private void trim() {
        while (tree != null && tree.size() > capacity) {
            drop(EntryTree.last(tree));
            bound = tree == null ? bound : EntryTree.last(tree);
        }
    }
}
