package io.ibid.core.store.change;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.data.Row;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.value.Value;

/**
 * What a store takes from others: documents that it holds already, and those that one of its own subscriptions selects.
 * Asked by the holder of the write lock, about documents that it does not hold unless said otherwise.
 */
public interface Reception {

    /** Takes everything. */
    Reception ALL = new Reception() {
        @Override
        public Interest interest(String collection) {
            return Interest.ALL;
        }

        @Override
        public boolean selects(String collection, Row row) {
            return true;
        }

        @Override
        public boolean selectsDeleted(DocumentKey key, Value.Struct last) {
            return true;
        }
    };

    /** Whether the sender may change the document. Asked about all of them. */
    default boolean admits(DocumentKey key) {
        return true;
    }

    /** Whether a version that a server has signed is accepted from this sender, which may not change the document. */
    default boolean admitsSigned(DocumentKey key) {
        return false;
    }

    /** Whether an authority of this database has signed the version. */
    default boolean isSigned(DocumentKey key, Delta signedForm, VersionSignature signature) {
        return false;
    }

    /** Orders signatures by their authority: the newest has the highest rank, and one that is not trusted has 0. */
    default int rankOf(VersionSignature signature) {
        return 0;
    }

    /** Whether signatures are stored, to be passed on. */
    default boolean keepsSignatures() {
        return false;
    }

    /**
     * Whether the change index keeps the commit of this store's last write of a document. Only a device has to deliver
     * that separately.
     */
    default boolean tracksOwnCommits() {
        return false;
    }

    /**
     * Whether the sender may learn which version of the document is here. Only asked where it may not change the
     * document.
     */
    default boolean mayReveal(DocumentKey key) {
        return true;
    }

    /** Whether all of these events are known to be the sender's own. */
    default boolean isWrittenBySender(VersionVector events) {
        return false;
    }

    /** Whether a stale copy of a deleted document is taken once its tombstone is purged ({@code stale_peer_policy}). */
    default boolean resurrects() {
        return false;
    }

    /** Whether the references to attachments that the sender adds need no confirmation. */
    default boolean trustsReferences() {
        return true;
    }

    /** Which documents of the collection the subscriptions select. */
    Interest interest(String collection);

    /** Whether a subscription selects this document. Only asked where the interest is {@link Interest#SOME}. */
    boolean selects(String collection, Row row);

    /**
     * Whether the last values of a deleted document decide that a subscription would have selected it. Only asked where
     * the interest is {@link Interest#SOME}.
     */
    boolean selectsDeleted(DocumentKey key, Value.Struct last);

    /** Whether all of the collection was complete here before, so that nothing of it should be missing. */
    default boolean isSettled(String collection) {
        return false;
    }

    /** How much of a collection is wanted. */
    enum Interest {
        NONE,
        SOME,
        ALL
    }
}
