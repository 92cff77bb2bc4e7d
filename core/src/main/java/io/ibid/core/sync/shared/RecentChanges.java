package io.ibid.core.sync.shared;

import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The last part of the change index, as far as it consists of small commits. A supplier that has nothing else to do
 * stands just before them, and one edit should not cost it a walk through the index. Unlike the index it may name a document more than
 * once. Loop only.
 */
public final class RecentChanges {
    private List<ChangeEntry> entries = new ArrayList<>();
    private long from;
    private long upTo;

    /** A commit was published. */
    public void add(Commit commit) {
        if (commit.id() != upTo + 1) {
            startBehind(commit.id() - 1);
        }
        List<ChangeEntry> more = commit.isLarge() ? null : entriesOf(commit);
        if (more == null || SyncThreshold.RECENT_CHANGES.isExceededBy(entries.size() + more.size())) {
            startBehind(commit.id());
        } else {
            entries.addAll(more);
            upTo = commit.id();
        }
    }

    private void startBehind(long commit) {
        entries = new ArrayList<>();
        from = commit;
        upTo = commit;
    }

    /** In the order of the index; null when there are too many. */
    private static @Nullable List<ChangeEntry> entriesOf(Commit commit) {
        TreeMap<DocumentKey, ChangeEntry> sorted = new TreeMap<>();
        for (Touch touch : commit.touched()) {
            if (SyncThreshold.RECENT_CHANGES.isReachedBy(sorted.size())) {
                return null;
            }
            sorted.put(touch.key(), new ChangeEntry(commit.id(), touch.key(), touch.evicted(), touch.origin()));
        }
        return List.copyOf(sorted.values());
    }

    /** Whether they are all that the index has between the two commits. */
    public boolean lead(long after, long head) {
        return from <= after && head == upTo;
    }

    /** Those behind a commit, in the order of the index. They stay. */
    public List<ChangeEntry> after(long commit) {
        int first = entries.size();
        while (first > 0 && entries.get(first - 1).commit() > commit) {
            first--;
        }
        return entries.subList(first, entries.size());
    }
}
