package io.ibid.postgres;

import io.ibid.core.store.record.DocumentKey;

/**
 * An event that is being pushed.
 *
 * @param sequence its number in the feed, starting at 1
 */
record PendingChange(long sequence, RowChange change) {

    DocumentKey key() {
        return change.event().key();
    }

    boolean isDeletion() {
        return change.event().after() == null;
    }

    long commit() {
        return change.event().commit();
    }
}
