package io.ibid.core.sync.receive;

import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.progress.EvictionPosition;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The newest evictions of a server: one more than a session reports. The table of evictions is ordered by document, so
 * each returning device would otherwise read all of it. Loop only, except for the tasks that {@link #from} returns.
 */
final class RecentEvictions {

    /** The evictions after {@link #startedAt}, oldest first. */
    private final LinkedHashMap<DocumentKey, EvictionPosition> recent = new LinkedHashMap<>();

    private final long startedAt;

    /** The state up to which the commits were added. */
    private Published.Position head;

    /** The newest evictions up to {@link #startedAt}; null until a task has needed them. */
    private volatile @Nullable List<EvictionPosition> earlier;

    RecentEvictions(Published start) {
        this.head = start.position();
        this.startedAt = start.commitId();
    }

    boolean isAt(Published snapshot) {
        return head.equals(snapshot.position());
    }

    /** Whether the store has purged most of these evictions, which then only take memory. */
    boolean isMostlyPurgedIn(Published snapshot) {
        return recent.size() > 2 * snapshot.image().evictions();
    }

    void add(Commit commit) {
        if (commit.evicts()) {
            int added = 0;
            for (Touch touch : commit.touched()) {
                if (touch.evicted()) {
                    add(touch.key(), commit.id());
                    if (++added == capacity()) {
                        break;
                    }
                }
            }
            commit.evictedInPlace().forEach(key -> add(key, commit.id()));
        }
        head = commit.after().position();
    }

    private void add(DocumentKey key, long commit) {
        recent.putLast(key, new EvictionPosition(commit, key));
        if (recent.size() > capacity()) {
            recent.pollFirstEntry();
        }
    }

    private static int capacity() {
        return SyncThreshold.RESUME_EVICTIONS.intValue() + 1;
    }

    /** Returns a task that does the work of {@link EvictionReporter#evictedFrom}, off the loop. */
    Supplier<List<EvictionPosition>> from(EvictionPosition from, Published snapshot) {
        if (!isAt(snapshot)) {
            throw new AssertionError("the recent evictions end at " + head + ", and not at " + snapshot.position());
        }
        List<EvictionPosition> all = new ArrayList<>(recent.values());
        return () -> {
            if (from.commit() <= startedAt && all.size() < capacity()) {
                Set<EvictionPosition> again = new TreeSet<>(Comparator.comparing(EvictionReporter::documentOf));
                again.addAll(all);
                loadEarlier(snapshot).stream()
                        .filter(eviction -> eviction.commit() >= from.commit() && !again.contains(eviction))
                        .forEach(all::add);
            }
            all.removeIf(eviction -> eviction.commit() < from.commit());
            if (all.size() > snapshot.image().evictions()) {
                return EvictionReporter.evictedFrom(from, snapshot); // the table was purged, and is the shorter one
            }
            return all.size() >= capacity()
                    ? all
                    : all.stream()
                            .filter(eviction -> eviction.compareTo(from) >= 0)
                            .sorted()
                            .toList();
        };
    }

    private List<EvictionPosition> loadEarlier(Published snapshot) {
        List<EvictionPosition> known = earlier;
        if (known == null) {
            TreeSet<EvictionPosition> newest = new TreeSet<>();
            snapshot.image().scanEvictions(0, (key, commit) -> {
                snapshot.syncReads().count();
                if (commit <= startedAt
                        && newest.add(new EvictionPosition(commit, key))
                        && newest.size() > capacity()) {
                    newest.pollFirst();
                }
                return true;
            });
            known = List.copyOf(newest);
            earlier = known;
        }
        return known;
    }
}
