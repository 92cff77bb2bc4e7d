package io.ibid.core.store.decision;

import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;

/** What sync knows about where this store's changes have arrived. EVICT asks it which documents to retain. Any thread. */
public interface DeliveryStatus {
    /** For a store whose changes go nowhere, and for evictions that retain nothing. */
    DeliveryStatus NONE = new DeliveryStatus() {
        @Override
        public boolean isExpected(String collection) {
            return false;
        }

        @Override
        public boolean isSettled(Record record, long commit) {
            return true;
        }

        @Override
        public boolean endsAt(StoreId remote, String collection) {
            return true;
        }
    };

    /** Whether changes of the collection are meant to reach a remote peer. */
    boolean isExpected(String collection);

    /** Whether this store must also deliver the changes that it has received from others, as a regional server's must. */
    default boolean answersForAllAuthors() {
        return false;
    }

    /**
     * Whether nothing is left to deliver of a stored document's changes up to a commit: a remote peer at which delivery ends has them, or has
     * refused the document for good.
     */
    boolean isSettled(Record record, long commit);

    /** Whether a change of the collection is delivered once this store has it: a server, or any peer where the change goes to no server. */
    boolean endsAt(StoreId remote, String collection);
}
