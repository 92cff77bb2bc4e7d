package io.ibid.core.sync.send;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Counts what a sender has in flight and what it has withheld in one session, for the status rows. Loop only. */
public final class SenderStatistics {
    /** The withheld documents of one collection. */
    private static final class Withheld {
        private long byScope;
        private long byPermission;
    }

    private long unacknowledgedDocuments;
    private long unacknowledgedBytes;

    // The part of the unacknowledged documents that a CUT has closed, and that the next ACK therefore covers.
    private long closedDocuments;
    private long closedBytes;

    private final SortedMap<String, Withheld> withheldByCollection = new TreeMap<>();
    private long withheldBySubscription;

    /** The last documents that our own login could not pass on for lack of a signature. */
    private List<DocumentKey> unsigned = List.of();

    void countSentDocument() {
        unacknowledgedDocuments++;
    }

    void countSentBytes(int bytes) {
        unacknowledgedBytes += bytes;
    }

    /** Called for each lane that a CUT closes, with what the lane has sent since its last CUT. */
    void onCut(long documents, long bytes) {
        closedDocuments += documents;
        closedBytes += bytes;
        if (closedDocuments > unacknowledgedDocuments || closedBytes > unacknowledgedBytes) {
            throw new AssertionError("a CUT closes " + closedDocuments + " of " + unacknowledgedDocuments
                    + " sent documents, and " + closedBytes + " of " + unacknowledgedBytes + " bytes");
        }
    }

    void onAck() {
        unacknowledgedDocuments -= closedDocuments;
        unacknowledgedBytes -= closedBytes;
        closedDocuments = 0;
        closedBytes = 0;
    }

    /** Returns the collection's new count. */
    long countWithheldByScope(String collection) {
        return ++withheld(collection).byScope;
    }

    void countWithheldByPermission(String collection) {
        withheld(collection).byPermission++;
    }

    void countUnsigned(DocumentKey key) {
        countWithheldByPermission(key.collection());
        unsigned = Stream.concat(Stream.of(key), unsigned.stream().filter(other -> !other.equals(key)))
                .limit(SyncThreshold.REMEMBERED_WITHHELD_DOCUMENTS.cap(unsigned.size() + 1))
                .toList();
    }

    /** Returns the last documents that our own login could not pass on. Some may have been signed and sent since. */
    List<DocumentKey> unsigned() {
        return unsigned;
    }

    void countWithheldBySubscription(long documents) {
        withheldBySubscription += documents;
    }

    void countSkipped(SkippedDocuments skipped) {
        if (!skipped.areSelected()) {
            withheldBySubscription += skipped.count();
        } else if (skipped.count() > 0) {
            withheld(skipped.collection()).byPermission += skipped.count();
        }
    }

    private Withheld withheld(String collection) {
        return withheldByCollection.computeIfAbsent(collection, name -> new Withheld());
    }

    public long unacknowledgedDocuments() {
        return unacknowledgedDocuments;
    }

    public long unacknowledgedBytes() {
        return unacknowledgedBytes;
    }

    public long withheldByScope() {
        return withheldByCollection.values().stream()
                .mapToLong(withheld -> withheld.byScope)
                .sum();
    }

    public long withheldByPermission() {
        return withheldByCollection.values().stream()
                .mapToLong(withheld -> withheld.byPermission)
                .sum();
    }

    /** Changed documents that no subscription selects, and tombstones that are too old for the remote peer. */
    public long withheldBySubscription() {
        return withheldBySubscription;
    }

    /**
     * Returns the documents withheld by scope or permission, by collection. A gap may delay documents that depend on
     * it, but corrupts none.
     */
    public SortedMap<String, Long> gaps() {
        SortedMap<String, Long> gaps = new TreeMap<>();
        withheldByCollection.forEach(
                (collection, withheld) -> gaps.put(collection, withheld.byScope + withheld.byPermission));
        return gaps;
    }
}
