package io.ibid.core.store.hidden;

import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports which of this store's changes have reached remote peers. Sync implements it, and EVICT uses it to choose the
 * documents to retain. Thread-safe.
 */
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

    /**
     * Returns the writes that record what the servers have acknowledged. They go with each delivered eviction, since only
     * they show after a crash that a server has lost the document.
     */
    default List<SidePut> acknowledgementsAtEviction() {
        return List.of();
    }

    /** Whether changes of the collection are delivered only once a server has them. */
    default boolean endsAtServer(String collection) {
        return false;
    }

    /** Whether this device has no server, and would send the collection to one. */
    default boolean lacksServer(String collection) {
        return false;
    }

    /** Returns the policy for keeping evicted documents that a server already has. */
    default KeepingPolicy keeping() {
        return KeepingPolicy.NONE;
    }

    /**
     * Whether this store must also deliver the changes that it has received from others, as a regional server's must.
     */
    default boolean answersForAllAuthors() {
        return false;
    }

    /**
     * Whether a collection stays on this device. The sync scopes of the last run apply until the application sets others or starts sync.
     */
    default boolean isLocal(String collection) {
        return false;
    }

    /**
     * False while it is unknown which collections the servers' acknowledgements cover, as in a store of an earlier
     * release.
     */
    default boolean knowsScopes() {
        return true;
    }

    /** Whether this commit may have been sent to a remote peer. Returns true if that is unknown. */
    default boolean mayHaveLeft(long commit) {
        return true;
    }

    /** Returns a commit up to which all changes of the collection are delivered. */
    default long settledUpTo(String collection) {
        return 0;
    }

    /** Returns a commit up to which all changes of the document are delivered, whatever other documents are refused. */
    default long settledUpTo(DocumentKey key) {
        return 0;
    }

    /**
     * Returns the label of the reason for which a final recipient has rejected this document or copy, or null if none
     * has.
     */
    default @Nullable String refusal(Record record) {
        return null;
    }

    /**
     * Whether a server has acknowledged the document's commit under rights that let it leave this device. Other
     * acknowledgements pass a version of another device without getting it.
     */
    default boolean wasSentToServer(Record record) {
        return true;
    }

    /** Whether the store may hold changes that have come from another device directly. */
    default boolean hasHadNeighbours() {
        return true;
    }

    /** Returns the commit up to which a server keeps the refused document for a review, or 0 if none does. */
    default long keptForReviewUpTo(DocumentKey key) {
        return 0;
    }

    /** Whether a final recipient (see {@link #endsAt}) has a stored document's changes up to a commit. */
    boolean isSettled(Record record, long commit);

    /**
     * Whether a blob's token belongs to the undelivered changes of its document. A token that was relayed, or delivered
     * before them, does not.
     */
    default boolean awaitsToken(HiddenCopies retained, Record record, UndeliveredBlobTable.Entry content) {
        return content.commit() == 0 ? !content.author().isEmpty() : awaitsChange(retained, record, content.commit());
    }

    /** Whether the change that a commit has made to a document is undelivered. */
    default boolean awaitsChange(HiddenCopies retained, Record record, long commit) {
        // While another user was logged in, acknowledgements have passed a suspended copy.
        Suspension suspension = retained.suspension(retained.presentUser(), record.key());
        return !isSettled(record, commit)
                || (suspension != null && commit > suspension.after() && commit <= suspension.upTo());
    }

    /**
     * Whether the remote store is a final recipient, so that a change of the collection is delivered once that store
     * has it. That holds for a server, and for any peer if the change goes to no server.
     */
    boolean endsAt(StoreId remote, String collection);
}
