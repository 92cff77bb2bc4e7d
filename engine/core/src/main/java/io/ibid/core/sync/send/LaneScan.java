package io.ibid.core.sync.send;

import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.IdOrderScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SortedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Merges the sources of a lane's changes, in the order of (commit, document). It must be closed before its snapshot.
 *
 * <p>A scan with a <i>baseline</i> treats all commits up to that one as a single commit. Their documents are then in id
 * order, and are read one after the other from where they are stored, without a lookup for each. A document that
 * changes leaves that commit for a later one, as it would leave any other. So the order is the same in every snapshot,
 * and a position stays valid although no snapshot is kept.
 */
final class LaneScan implements AutoCloseable {
    /**
     * One position of the scan.
     *
     * @param commit the commit to which the scan assigns the document
     * @param change its origin is unknown if the record is present
     * @param record the document, if the scan has read it anyway
     */
    record Step(long commit, ChangeEntry change, @Nullable Record record) {
        /** Returns whether the document has changed since the baseline, so that a later step brings it. */
        boolean isSuperseded() {
            return change.commit() > commit;
        }

        /** Compares this step with a position, in the order of the scan. */
        private int compareTo(long otherCommit, DocumentKey document) {
            return commit == otherCommit ? change.key().compareTo(document) : Long.compare(commit, otherCommit);
        }
    }

    private record Source(Step first, Supplier<@Nullable Step> rest) {}

    private static final Comparator<Source> NEXT_FIRST =
            (one, other) -> one.first.compareTo(other.first.commit, other.first.change.key());

    private final Published snapshot;
    private final long baseline;
    private final PriorityQueue<Source> waiting = new PriorityQueue<>(2, NEXT_FIRST);
    private final List<CollectionScan> scans = new ArrayList<>(1);

    /** The source of the last step. It is not read ahead, since its next document may be large. */
    private Supplier<@Nullable Step> current = () -> null;

    // The position of the last step; the document is null before the first.
    private long lastCommit;
    private @Nullable DocumentKey lastDocument;

    /** @param baseline 0 for none */
    LaneScan(Published snapshot, long baseline) {
        this.snapshot = snapshot;
        this.baseline = baseline;
    }

    /** Returns the order of a scan with this baseline. */
    static Comparator<ChangeEntry> order(long baseline) {
        return Comparator.comparingLong((ChangeEntry change) -> Math.max(baseline, change.commit()))
                .thenComparing(ChangeEntry::key);
    }

    /** Adds the changes after a position, as {@link Published#changes} defines them. */
    void addChanges(@Nullable SortedSet<String> collections, long commit, @Nullable DocumentKey document) {
        CollectionScan scan = new CollectionScan(collections, commit, document);
        scans.add(scan);
        add(scan::next);
    }

    /** Adds those of the sorted entries that lie after a position. */
    void addListed(List<ChangeEntry> entries, long commit, @Nullable DocumentKey document) {
        int low = 0;
        for (int high = entries.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (isAfter(stepOf(entries.get(middle)), commit, document)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        Iterator<ChangeEntry> rest = entries.listIterator(low);
        add(() -> rest.hasNext() ? stepOf(rest.next()) : null);
    }

    private Step stepOf(ChangeEntry change) {
        return new Step(Math.max(baseline, change.commit()), change, null);
    }

    private static boolean isAfter(Step step, long commit, @Nullable DocumentKey document) {
        return document == null ? step.commit > commit : step.compareTo(commit, document) > 0;
    }

    private void add(Supplier<@Nullable Step> steps) {
        Step first = steps.get();
        if (first != null) {
            waiting.add(new Source(first, steps));
        }
    }

    /** Returns the next step, or null at the end. */
    @Nullable
    Step next() {
        Step step = takeFirst();
        if (step == null) {
            return null;
        }
        if (lastDocument != null && step.compareTo(lastCommit, lastDocument) < 0) {
            throw new AssertionError("a scan goes back from " + lastDocument + " of commit " + lastCommit + " to "
                    + step.change.key() + " of commit " + step.commit);
        }
        lastCommit = step.commit;
        lastDocument = step.change.key();
        return step;
    }

    private @Nullable Step takeFirst() {
        if (waiting.isEmpty()) {
            return current.get();
        }
        add(current);
        Source source = waiting.remove();
        current = source.rest;
        return source.first;
    }

    @Override
    public void close() {
        scans.forEach(CollectionScan::close);
    }

    /** Scans the stored documents for the rest of the baseline, and then the change index. */
    private final class CollectionScan {
        private final @Nullable SortedSet<String> collections;

        /** Null if the scan starts after the baseline. */
        private @Nullable IdOrderScan documents;

        /** Null until the scan has passed the baseline. */
        private @Nullable ChangeScan changes;

        CollectionScan(@Nullable SortedSet<String> collections, long commit, @Nullable DocumentKey document) {
            this.collections = collections;
            if (commit < baseline || (commit == baseline && document != null)) {
                documents = new IdOrderScan(snapshot.image(), collections, document);
            } else {
                changes = snapshot.changes(collections, commit, document);
            }
        }

        @Nullable
        Step next() {
            if (documents != null && documents.next()) {
                Record record = documents.record();
                return new Step(baseline, new ChangeEntry(record.commit(), record.key(), false, null), record);
            }
            if (changes == null) {
                changes = snapshot.changes(collections, baseline, null);
            }
            ChangeEntry change = changes.next();
            return change == null ? null : stepOf(change);
        }

        void close() {
            if (documents != null) {
                documents.close();
            }
            if (changes != null) {
                changes.close();
            }
        }
    }
}
