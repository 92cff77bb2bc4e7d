package io.ibid.core.sync.receive;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.SubscriptionMatcher;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.RecordScan;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.wire.ReconStep;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The documents of a subscribed collection that none of our queries selects, mostly because they have left one. The
 * sender does not know that we hold them, and their tombstones match no query. So anti-entropy names them in WANT, and
 * the sender returns those of which it has a later version or a tombstone. The scans run off the loop, one at a time.
 *
 * @param queries all of our queries on the collection
 * @param mayName the documents that the sender may learn of
 * @param order the hash by which the copies are split into pages
 * @param fromHash where an earlier page had to stop, or {@link #FIRST_HASH}
 */
record UnselectedCopies(
        String collection, SubscriptionMatcher queries, Predicate<DocumentKey> mayName, ItemHash order, long fromHash) {
    static final long FIRST_HASH = Long.MIN_VALUE;

    /**
     * @param vectors by the hash of the document's key
     * @param rest the copies for the next round; null if these were the last
     */
    record Page(
            NavigableMap<Long, VersionVector> vectors,
            @Nullable UnselectedCopies rest) {}

    /** Returns the copies with the least hashes, at most so many. */
    Page page(Published snapshot, ItemHash hash, long max) {
        NavigableMap<Long, ReconStep.Wanted> least = new TreeMap<>();
        long leastOmitted = Long.MAX_VALUE;
        try (RecordScan scan = snapshot.records(collection)) {
            for (Record record = scan.next(); record != null; record = scan.next()) {
                long keyHash = order.hash(record.key());
                if (keyHash >= fromHash && keyHash < leastOmitted && isUnselected(record)) {
                    least.put(keyHash, new ReconStep.Wanted(hash.hash(record.key()), record.vv()));
                    if (least.size() > max) {
                        leastOmitted = least.pollLastEntry().getKey();
                    }
                }
            }
        }
        NavigableMap<Long, VersionVector> vectors = new TreeMap<>();
        least.values().forEach(copy -> vectors.put(copy.hash(), copy.vector()));
        return new Page(
                vectors,
                leastOmitted == Long.MAX_VALUE
                        ? null
                        : new UnselectedCopies(collection, queries, mayName, order, leastOmitted));
    }

    boolean exist(Published snapshot) {
        try (RecordScan scan = snapshot.records(collection)) {
            for (Record record = scan.next(); record != null; record = scan.next()) {
                if (isUnselected(record)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isUnselected(Record record) {
        return !record.isTombstone() && mayName.test(record.key()) && !queries.matches(record.row());
    }
}
