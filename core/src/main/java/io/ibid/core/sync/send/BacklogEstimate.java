package io.ibid.core.sync.send;

import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a partner has still to get, as the change index tells it: the documents of its collections that have changed since, whether its
 * conditions select them or not, and their mean size in the store. An estimate. Immutable; any thread.
 */
public record BacklogEstimate(long documents, long bytes) {
    public static final BacklogEstimate NOTHING = new BacklogEstimate(0, 0);

    /** The partner's own documents are stepped over, but not for ever. */
    private static final int STEPS_PER_DOCUMENT = 10;

    /**
     * Where a supplier stands with a partner.
     *
     * @param collections what the partner takes; null for all user collections
     * @param commit everything up to it was dealt with
     * @param document of the commit after it, everything up to this one too; null for nothing of it
     */
    public record Place(
            @Nullable SortedSet<String> collections,
            long commit,
            @Nullable DocumentKey document) {}

    /** The documents of one collection that were met, and the sizes of some. */
    private static final class Met {
        long documents;
        int samples;
        long sampledBytes;

        long bytes() {
            return samples == 0 ? 0 : documents * sampledBytes / samples;
        }
    }

    /**
     * What lies beyond the place; of more than so many documents only so many are counted.
     *
     * @param partner what it has brought itself does not count; null: everything does
     */
    public static BacklogEstimate beyond(Published state, Place place, @Nullable StoreId partner, SyncThreshold limit) {
        SortedMap<String, Met> byCollection = new TreeMap<>();
        long documents = 0;
        try (ChangeScan scan = state.changes(place.collections(), place.commit(), place.document())) {
            ChangeEntry entry = scan.next();
            for (long steps = STEPS_PER_DOCUMENT * limit.value();
                    steps > 0 && entry != null && !limit.isReachedBy(documents);
                    steps--) {
                if (!entry.evicted() && (partner == null || !partner.equals(entry.origin()))) {
                    documents++;
                    meet(
                            state,
                            entry.key(),
                            byCollection.computeIfAbsent(entry.key().collection(), name -> new Met()));
                }
                entry = scan.next();
            }
        }
        return new BacklogEstimate(
                documents, byCollection.values().stream().mapToLong(Met::bytes).sum());
    }

    private static void meet(Published state, DocumentKey key, Met met) {
        met.documents++;
        if (!SyncThreshold.ESTIMATE_SAMPLES.isReachedBy(met.samples)) {
            Record record = state.record(key);
            if (record != null) {
                met.samples++;
                met.sampledBytes += record.sizeBytes();
            }
        }
    }

    /**
     * What is to come, looked at in little time. Of a partner that has nothing yet, or not said what, it is all that the collections hold: it
     * decides by that whether it is worth while to compare.
     */
    static BacklogEstimate estimate(Published state, Place place, StoreId partner) {
        BacklogEstimate counted =
                beyond(state, place, place.commit() == 0 ? null : partner, SyncThreshold.ESTIMATE_DOCUMENTS);
        if (counted.documents < SyncThreshold.ESTIMATE_DOCUMENTS.value() || place.commit() > 0) {
            return counted;
        }
        long documents = 0;
        for (String collection : place.collections() == null ? users(state) : List.copyOf(place.collections())) {
            documents += state.source(ReadSettings.SHOWN).count(collection);
        }
        return documents <= counted.documents
                ? counted
                : new BacklogEstimate(documents, Math.round((double) counted.bytes / counted.documents * documents));
    }

    private static List<String> users(Published state) {
        return state.collections().stream()
                .filter(DocumentKey::isUserCollection)
                .toList();
    }
}
