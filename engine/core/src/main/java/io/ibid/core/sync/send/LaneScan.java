package io.ibid.core.sync.send;

import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SortedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Merges scans of the change index and lists of its entries, in the order of the index. It must be closed before its
 * snapshot.
 */
final class LaneScan implements AutoCloseable {
    static final Comparator<ChangeEntry> ORDER =
            Comparator.comparingLong(ChangeEntry::commit).thenComparing(ChangeEntry::key);

    private record Source(ChangeEntry first, Supplier<@Nullable ChangeEntry> rest) {}

    private final Published snapshot;
    private final PriorityQueue<Source> sources = new PriorityQueue<>(2, Comparator.comparing(Source::first, ORDER));
    private final List<ChangeScan> scans = new ArrayList<>(1);

    LaneScan(Published snapshot) {
        this.snapshot = snapshot;
    }

    /** Adds the changes after a position, as {@link Published#changes} defines them. */
    void addChanges(@Nullable SortedSet<String> collections, long commit, @Nullable DocumentKey document) {
        ChangeScan scan = snapshot.changes(collections, commit, document);
        scans.add(scan);
        add(scan::next);
    }

    /** Adds those of the sorted entries that lie after a position. */
    void addListed(List<ChangeEntry> entries, long commit, @Nullable DocumentKey document) {
        int low = 0;
        for (int high = entries.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (isAfter(entries.get(middle), commit, document)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        Iterator<ChangeEntry> rest = entries.listIterator(low);
        add(() -> rest.hasNext() ? rest.next() : null);
    }

    private static boolean isAfter(ChangeEntry entry, long commit, @Nullable DocumentKey document) {
        return entry.commit() > commit
                || (entry.commit() == commit && document != null && entry.key().compareTo(document) > 0);
    }

    private void add(Supplier<@Nullable ChangeEntry> entries) {
        ChangeEntry first = entries.get();
        if (first != null) {
            sources.add(new Source(first, entries));
        }
    }

    /** Returns the next entry, or null at the end. */
    @Nullable
    ChangeEntry next() {
        Source source = sources.poll();
        if (source == null) {
            return null;
        }
        add(source.rest());
        return source.first();
    }

    @Override
    public void close() {
        scans.forEach(ChangeScan::close);
    }
}
