package io.ibid.server.feed;

import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.undo.ConnectorTrail;
import io.ibid.core.store.undo.ParentLink;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A connector's part in one undo. A <em>repair</em> is the undo's write of one document. No method waits for the push
 * or the pull. Confined to the undo's thread.
 */
public interface ConnectorUndo extends ConnectorTrail.ConnectorState {
    /**
     * Why an undo would not be right in a collection.
     *
     * @param remedy whole sentences that name the other way to recover
     * @param isForceable whether the operator may accept the consequences
     */
    record Objection(String reason, String remedy, boolean isForceable) {
        /** Combines two objections to one collection. Forcing accepts both, so the result names both unless one is final. */
        public Objection and(Objection other) {
            if (!isForceable || !other.isForceable) {
                return isForceable ? other : this;
            }
            return new Objection(reason + "; " + other.reason, remedy, true);
        }
    }

    /** Applies repairs in a transaction that is never committed. */
    interface Rehearsal extends AutoCloseable {
        /**
         * Adds the repairs of one commit, which are of one collection.
         *
         * @param refersToReusedKey whether one of them refers to a key that another row has taken
         */
        void add(List<ConnectorEvent> repairs, boolean refersToReusedKey);

        /** Returns the objections by collection. */
        Map<String, Objection> finish();

        @Override
        void close();
    }

    /** Returns the connected collections. After {@link #prepare}, parents precede their children. */
    List<String> collections();

    /**
     * Reads the catalog, and returns the foreign keys between the collections. A failure becomes their {@link #outage}.
     *
     * @param beforeSpan the store before the mistake, which tells what has been migrated since
     */
    List<ParentLink> prepare(Snapshot beforeSpan);

    /** Returns why the connector cannot deliver a collection's repairs now, or null. */
    @Nullable
    Objection outage(String collection);

    /** Whether the collection's outage ends by itself, once the connector has read it or its children again. */
    boolean isRereading(String collection);

    /** Returns the sequence number of the newest write that the connector has to push. */
    long lastSequence();

    /** Returns the sequence number up to which each write is applied, rejected or waiting. */
    long confirmedSequence();

    /** Returns the number of rejections since the connector's creation. */
    long rejections();

    /** Returns the number of waiting repairs of the selected documents. */
    long waitingRepairs(Predicate<DocumentKey> isSelected);

    List<ConnectorEvent> waitingWrites(DocumentKey document);

    /** Removes the rejections of the offline edits that the undo has brought back. */
    void removeRestoredRejections();

    /** @param forced the collections whose forceable objections do not count */
    Rehearsal rehearse(Set<String> forced);
}
