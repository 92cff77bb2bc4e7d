package io.ibid.core.sync.send;

import io.ibid.core.store.record.Record;
import io.ibid.core.sync.reconcile.ItemSet;
import java.util.TreeMap;

/**
 * The sender's items in one reconciliation, without the expired tombstones that the receiver seems to have purged. A
 * receiver purges whole hours, the oldest first, but only once a day. So its count of items shows how many of the expired
 * hours it still has. A wrong conclusion costs bytes, and changes no result. One thread at a time.
 */
final class ComparedItems {
    private final TombstoneHorizon horizon;
    private final ItemSet.Builder compared = new ItemSet.Builder();

    /** The expired tombstones that are left out, by their hour. */
    private final TreeMap<Integer, ItemSet.Builder> omitted = new TreeMap<>();

    ComparedItems(TombstoneHorizon horizon) {
        this.horizon = horizon;
    }

    /** Returns the set to which the record's item belongs at first. */
    ItemSet.Builder setOf(Record record) {
        return horizon.hasExpired(record)
                ? omitted.computeIfAbsent(record.tombstoneHour(), hour -> new ItemSet.Builder())
                : compared;
    }

    /** Chooses the expired hours that are compared, by the receiver's count of items, once all items are added. */
    void inferPurgedHours(long count) {
        while (!omitted.isEmpty()
                && compared.size() + omitted.lastEntry().getValue().size() / 2 < count) {
            compared.addAll(omitted.pollLastEntry().getValue());
        }
    }

    ItemSet.Builder compared() {
        return compared;
    }

    boolean isAbridged() {
        return !omitted.isEmpty();
    }
}
