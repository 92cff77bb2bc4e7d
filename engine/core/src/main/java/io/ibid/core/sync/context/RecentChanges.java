package io.ibid.core.sync.context;

import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainFields;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.MapFlattener;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the tail of the change index, as far as it consists of small commits, for all senders of a database. A sender
 * that is caught up finds the next edit here, without opening a scan of the index. Unlike the index, the cache may name
 * a document more than once. Loop only.
 */
public final class RecentChanges {
    private final ChangeHistory history = new ChangeHistory();
    private final MapFlattener flattener = new MapFlattener();
    private List<ChangeEntry> entries = new ArrayList<>();

    // The entries are those of the commits in the range (from, upTo].
    private long from;
    private long upTo;

    /** The documents of the newest commit that a sender has converted. */
    private final Map<DocumentKey, PlainFields> converted = new TreeMap<>();

    /** Adds a published commit. */
    public void add(Commit commit) {
        converted.clear();
        if (commit.before().commitId() != upTo) {
            restartAfter(commit.before().commitId());
            history.restartAfter(upTo);
        }
        history.add(commit);
        List<ChangeEntry> more = commit.isLarge() ? null : entriesOf(commit);
        if (more == null || SyncThreshold.RECENT_CHANGES.isExceededBy(entries.size() + more.size())) {
            restartAfter(commit.id());
        } else {
            entries.addAll(more);
            upTo = commit.id();
        }
    }

    private void restartAfter(long commit) {
        entries = new ArrayList<>();
        from = commit;
        upTo = commit;
    }

    /** Returns the commit's entries in the order of the index, or null if there are too many. */
    private static @Nullable List<ChangeEntry> entriesOf(Commit commit) {
        List<Touch> touches = new ArrayList<>();
        for (Touch touch : commit.touched()) {
            if (SyncThreshold.RECENT_CHANGES.isReachedBy(touches.size())) {
                return null;
            }
            touches.add(touch);
        }
        TreeMap<DocumentKey, ChangeEntry> sorted = new TreeMap<>();
        for (Touch touch : touches) {
            sorted.put(touch.key(), new ChangeEntry(commit.id(), touch.key(), touch.evicted(), touch.origin()));
        }
        return List.copyOf(sorted.values());
    }

    /** Returns whether the cache holds every change after the commit, up to exactly this head. */
    public boolean covers(long after, long head) {
        return from <= after && head == upTo;
    }

    /** Like {@link PlainFields#of}, but converts a small document of the newest commit only once for all senders. */
    public @Nullable PlainFields plainFields(Record record) {
        boolean isShared = record.commit() == upTo
                && from < upTo
                && !QueryThreshold.RECENT_RECORD_BYTES.isExceededBy(record.sizeBytes());
        return isShared
                ? converted.computeIfAbsent(record.key(), key -> PlainFields.of(record, flattener))
                : PlainFields.of(record, flattener);
    }

    public ChangeHistory history() {
        return history;
    }

    /** Returns a view of the entries after the commit, in the order of the index. */
    public List<ChangeEntry> after(long commit) {
        int first = entries.size();
        while (first > 0 && entries.get(first - 1).commit() > commit) {
            first--;
        }
        return entries.subList(first, entries.size());
    }
}
