package io.ibid.core.store.change;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.data.Row;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;

/**
 * The rules by which a store accepts documents from a remote peer. It accepts documents that it already holds, and
 * those that one of its own subscriptions selects. The holder of the write lock calls these methods, and only for
 * documents that the store does not hold, unless a method states otherwise.
 */
public interface Reception {

    /** Accepts everything. */
    Reception ALL = new OfEverything() {};

    /** Rules that select every document. */
    interface OfEverything extends Reception {
        @Override
        default Interest interest(String collection) {
            return Interest.ALL;
        }

        @Override
        default boolean selects(String collection, Row row) {
            return true;
        }

        @Override
        default boolean selectsDeleted(DocumentKey key, Value.Struct last) {
            return true;
        }
    }

    /** Whether the sender may change the document. Called for every document, held or not. */
    default boolean admits(DocumentKey key) {
        return true;
    }

    /**
     * Whether the sender has lost the right to change the document, and may not know that yet. It would take a deletion
     * as delivered unless the refusal is reported.
     */
    default boolean isNewlyForbidden(DocumentKey key) {
        return false;
    }

    /** Whether the sender decides what this store's user may read. It may withdraw a right after it has sent a document. */
    default boolean isFromSourceOfRights() {
        return false;
    }

    default SignatureRules signatures() {
        return SignatureRules.NONE;
    }

    /** Whether the sender's entry of this version was too large to parse, so that requesting it again is useless. */
    default boolean exceedsMemory(DocumentKey key, VersionVector version) {
        return false;
    }

    /**
     * Whether the change index keeps the commit of this store's last write of a document. Only a device has to deliver
     * that separately.
     */
    default boolean tracksOwnCommits() {
        return false;
    }

    /** Returns for which edits this store amends a merge, as {@code LateEdits} and {@code HiddenStarts} do. */
    default Settlement settlement() {
        return Settlement.NONE;
    }

    /**
     * Whether the sender may learn which version of the document is here. Called only if the sender may not change the
     * document.
     */
    default boolean mayReveal(DocumentKey key) {
        return true;
    }

    /** Whether all of these events are known to be the sender's own. */
    default boolean isWrittenBySender(VersionVector events) {
        return false;
    }

    /**
     * Whether a stale copy of a deleted document is accepted once its tombstone is purged ({@code stale_peer_policy}).
     */
    default boolean resurrects() {
        return false;
    }

    /** Whether the references to attachments that the sender adds need no confirmation. */
    default boolean trustsReferences() {
        return true;
    }

    /** Returns how much of the collection the subscriptions select. */
    Interest interest(String collection);

    /** Whether a subscription selects this document. Called only if the interest is {@link Interest#SOME}. */
    boolean selects(String collection, Row row);

    /**
     * Whether the last values of a deleted document prove that a subscription would have selected it. Called only if
     * the interest is {@link Interest#SOME}.
     */
    boolean selectsDeleted(DocumentKey key, Value.Struct last);

    /** Whether the whole collection has been complete here before, so that none of its documents should be missing. */
    default boolean isSettled(String collection) {
        return false;
    }

    /** Whether these rules accept each new document of the collection that earlier ones did, and store it alike. */
    default boolean upholds(Reception earlier, String collection) {
        return equals(earlier);
    }

    /** The documents whose late edits a store settles. */
    enum Settlement {
        NONE,
        /** Those with an edit of its own that the sender lacks. A device may not be allowed to write others. */
        OWN_EDITS,
        ALL_EDITS
    }

    /** How much of a collection is wanted. */
    enum Interest {
        NONE,
        SOME,
        ALL
    }
}
