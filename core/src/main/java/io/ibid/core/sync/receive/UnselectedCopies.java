package io.ibid.core.sync.receive;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.RecordScan;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.shared.Selection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The documents of a subscribed collection that none of our queries selects, mostly because they have left one. The sender does not know that
 * they are here, and their tombstones match no query. So the daily comparison names them, and the sender returns those of which it has a
 * later version or a tombstone. Immutable; the scans must not run on the loop.
 *
 * @param queries all of our queries on the collection
 * @param fromHash where an earlier comparison of this session had to stop; the least number to start from the beginning
 */
record UnselectedCopies(String collection, List<SubscriptionQuery> queries, long fromHash) {
    /**
     * @param vectors by the hash of the document's name
     * @param nextHash where the next comparison continues; the least number if these were the last
     */
    record Page(NavigableMap<Long, VersionVector> vectors, long nextHash) {}

    /** The copies with the least hashes, at most so many. */
    Page page(Published published, ItemHash hash, long max) {
        NavigableMap<Long, VersionVector> vectors = new TreeMap<>();
        long leastOmitted = Long.MAX_VALUE;
        try (RecordScan scan = published.records(collection)) {
            for (Record record = scan.next(); record != null; record = scan.next()) {
                long name = hash.hash(record.key());
                if (name >= fromHash && name < leastOmitted && isUnselected(record)) {
                    vectors.put(name, record.vv());
                    if (vectors.size() > max) {
                        leastOmitted = vectors.pollLastEntry().getKey();
                    }
                }
            }
        }
        return new Page(vectors, leastOmitted == Long.MAX_VALUE ? Long.MIN_VALUE : leastOmitted);
    }

    boolean exist(Published published) {
        try (RecordScan scan = published.records(collection)) {
            for (Record record = scan.next(); record != null; record = scan.next()) {
                if (isUnselected(record)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isUnselected(Record record) {
        return !record.isTombstone() && queries.stream().noneMatch(query -> Selection.selects(query, record));
    }
}
