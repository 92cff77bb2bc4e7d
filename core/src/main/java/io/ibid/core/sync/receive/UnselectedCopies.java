package io.ibid.core.sync.receive;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.RecordScan;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.subscription.Selection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The documents of a subscribed collection that none of our queries selects, mostly because they have left one. The sender does not know that
 * we hold them, and their tombstones match no query. So anti-entropy names them in WANT, and the sender returns those of which it has a later
 * version or a tombstone. Immutable; the scans must not run on the loop.
 *
 * @param queries all of our queries on the collection
 * @param mayName the documents that the sender may learn of
 * @param fromHash where an earlier round of this session had to stop, or {@link #FIRST_HASH}
 */
record UnselectedCopies(
        String collection, List<SubscriptionQuery> queries, Predicate<DocumentKey> mayName, long fromHash) {
    static final long FIRST_HASH = Long.MIN_VALUE;

    /**
     * @param vectors by the hash of the document's key
     * @param rest the copies for the next round; null if these were the last
     */
    record Page(
            NavigableMap<Long, VersionVector> vectors,
            @Nullable UnselectedCopies rest) {}

    /** The copies with the least hashes, at most so many. */
    Page page(Published snapshot, ItemHash hash, long max) {
        NavigableMap<Long, VersionVector> vectors = new TreeMap<>();
        long leastOmitted = Long.MAX_VALUE;
        try (RecordScan scan = snapshot.records(collection)) {
            for (Record record = scan.next(); record != null; record = scan.next()) {
                long keyHash = hash.hash(record.key());
                if (keyHash >= fromHash && keyHash < leastOmitted && isUnselected(record)) {
                    vectors.put(keyHash, record.vv());
                    if (vectors.size() > max) {
                        leastOmitted = vectors.pollLastEntry().getKey();
                    }
                }
            }
        }
        return new Page(
                vectors,
                leastOmitted == Long.MAX_VALUE
                        ? null
                        : new UnselectedCopies(collection, queries, mayName, leastOmitted));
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
        return !record.isTombstone()
                && mayName.test(record.key())
                && queries.stream().noneMatch(query -> Selection.selects(query, record));
    }
}
