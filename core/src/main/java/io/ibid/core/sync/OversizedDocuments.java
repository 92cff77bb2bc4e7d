package io.ibid.core.sync;

import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Documents that a partner wants and did not get, because nobody could read their entries. Its acknowledgements pass them, so that nothing else
 * waits; but users, who may evict what is confirmed, are told of no further commit while there is one. Immutable.
 *
 * @param commits of the version that was left out
 */
record OversizedDocuments(SortedMap<DocumentKey, Long> commits) {
    static final OversizedDocuments NONE = new OversizedDocuments(Collections.emptySortedMap());

    static String complaint(DocumentKey key) {
        return "document " + key.id() + " in " + key.collection()
                + " cannot be sent: what was written to it takes more than " + (SyncThreshold.ENTRY_BYTES.value() >> 20)
                + " MiB, concurrent versions of its fields included";
    }

    boolean isEmpty() {
        return commits.isEmpty();
    }

    OversizedDocuments with(DocumentKey key, long commit) {
        SortedMap<DocumentKey, Long> more = new TreeMap<>(commits);
        more.put(key, commit);
        return new OversizedDocuments(more);
    }

    /** Without those that are gone, or of which a later version is acknowledged: had it been left out too, its commit would stand here. */
    OversizedDocuments after(long acknowledged, Published now) {
        SortedMap<DocumentKey, Long> left = new TreeMap<>();
        commits.forEach((key, commit) -> {
            Record record = now.record(key);
            if (record != null && (record.commit() == commit || record.commit() > acknowledged)) {
                left.put(key, commit);
            }
        });
        return new OversizedDocuments(left);
    }
}
