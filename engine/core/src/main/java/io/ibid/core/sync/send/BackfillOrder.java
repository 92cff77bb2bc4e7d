package io.ibid.core.sync.send;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.relay.RelayPolicy;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.read.RecordScan;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;

/**
 * Chooses the {@linkplain LaneScan baseline} of each backfill from nothing. Any baseline gives the same result, so the
 * choice affects only the cost. The backfills of one transfer share theirs, also across sessions, because the runs that
 * the remote peer has staged can be reused only if the documents come in the same order again. Loop only.
 */
final class BackfillOrder {
    /** At most one in so many documents is left out of the baseline because it has changed recently. */
    private static final int DOCUMENTS_PER_RECENT_CHANGE = 32;

    private static final int RECENT_CHANGES_MAX = 1_000;

    /** Bounds the search for samples among the tombstones of a collection. */
    private static final int EXAMINED_RECORDS_MAX = 1_000;

    private final SendContext context;

    /** The baseline of the open backfills; 0 until one of them needs it. */
    private long shared;

    BackfillOrder(SendContext context) {
        this.context = context;
    }

    /** Returns the baseline for a lane of these subscriptions; 0 if it scans only the change index. */
    long choose(LaneSubscriptions subscriptions) {
        if (subscriptions.isReconciling()) {
            return 0;
        }
        try (Published snapshot = context.published()) {
            List<String> collections = snapshot.image().existing(subscriptions.scannedCollections()).stream()
                    .filter(collection -> subscriptions.since(collection) == 0 && !hasFewReadable(snapshot, collection))
                    .toList();
            long documents = collections.stream()
                    .mapToLong(snapshot.source(ReadSettings.SHOWN)::count)
                    .sum();
            // A stored signature compresses well only beside the others of its batch, which arrived with it.
            RelayPolicy relay = context.access().relayPolicy(context.remote());
            if (!SyncThreshold.ID_ORDER_DOCUMENTS.isExceededBy(documents)
                    || !SyncThreshold.ID_ORDER_DOCUMENT_BYTES.isExceededBy(
                            estimateBytes(snapshot, collections) / documents)
                    || collections.stream().anyMatch(relay::passesOnSignatures)) {
                return 0;
            }
            if (shared == 0) {
                shared = context.staging().baseline().orElseGet(() -> newBaseline(snapshot, documents));
            }
            // Only the change index shows which later versions came from the remote peer, and need not go back.
            long baseline = Math.min(shared, subscriptions.originsTrustedAfter());
            // The scan reads all of a collection whose position is not after the baseline.
            KeptPosition kept = subscriptions.kept();
            return kept == null ? baseline : Math.min(baseline, kept.commit() - 1);
        }
    }

    /** Returns whether the lane will look up a few documents of a large collection, whose order then saves nothing. */
    private boolean hasFewReadable(Published snapshot, String collection) {
        IdLookup readable = context.readable().lookupIfLarge(snapshot, collection);
        return readable != null && !SyncThreshold.ID_ORDER_DOCUMENTS.isExceededBy(readable.estimate());
    }

    /** Estimates the stored size of the collections from the first documents of each. */
    private static long estimateBytes(Published snapshot, List<String> collections) {
        long total = 0;
        for (String collection : collections) {
            int samples = 0;
            long bytes = 0;
            try (RecordScan scan = snapshot.records(collection)) {
                for (int i = 0; i < EXAMINED_RECORDS_MAX && !SyncThreshold.ESTIMATE_SAMPLES.isReachedBy(samples); i++) {
                    Record record = scan.next();
                    if (record == null) {
                        break;
                    }
                    if (!record.isTombstone()) {
                        samples++;
                        bytes += record.sizeBytes();
                    }
                }
            }
            total += samples == 0 ? 0 : snapshot.source(ReadSettings.SHOWN).count(collection) * bytes / samples;
        }
        return total;
    }

    /**
     * Leaves the newest changes to the end of the backfill. Their documents are likely to change again, and each would
     * then void a staged run. A radio gets no baseline, since timestamps take fewer bytes in commit order.
     */
    private long newBaseline(Published snapshot, long documents) {
        int recent = (int) Math.min(RECENT_CHANGES_MAX, documents / DOCUMENTS_PER_RECENT_CHANGE);
        return context.session().profile() == LinkProfile.BLUETOOTH_LE
                ? 0
                : ChangeScan.commitBeforeNewest(snapshot.image(), recent);
    }

    /** Called when no backfill is open any more. */
    void reset() {
        shared = 0;
    }
}
