package io.ibid.core.store.decision;

import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.Record;
import org.jspecify.annotations.Nullable;

/**
 * Counts by how much a transaction has changed the number of a collection's visible documents. Confined like its
 * transaction.
 */
final class PendingCount implements PendingTable.View {

    private final Image image;
    private final String collection;
    private final boolean hideHusks;
    private long difference;

    PendingCount(Image image, String collection, boolean hideHusks) {
        this.image = image;
        this.collection = collection;
        this.hideHusks = hideHusks;
    }

    @Override
    public String collection() {
        return collection;
    }

    @Override
    public void replace(@Nullable Pending before, @Nullable Pending after) {
        difference += difference(after) - difference(before);
    }

    long difference() {
        return difference;
    }

    private int difference(@Nullable Pending pending) {
        return pending == null ? 0 : count(pending.record(image)) - count(pending.base);
    }

    private int count(@Nullable Record record) {
        return record != null && record.isVisible(hideHusks) ? 1 : 0;
    }
}
