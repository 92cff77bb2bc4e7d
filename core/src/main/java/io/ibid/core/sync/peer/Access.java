package io.ibid.core.sync.peer;

import io.ibid.core.store.record.DocumentKey;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a remote peer may read and write. It is consulted for every document before the document is sent or accepted, and decides by collection
 * and id alone. Apart from the sync scopes of {@link ScopedAccess}, production has only one rule, {@link #ALL}.
 */
public interface Access {

    /** Every peer may read and write everything. */
    Access ALL = new Access() {
        @Override
        public boolean isInScope(RemotePeer remote, String collection) {
            return true;
        }

        @Override
        public SortedSet<String> scopedCollections() {
            return Collections.emptySortedSet();
        }

        @Override
        public boolean mayRead(RemotePeer remote, DocumentKey key) {
            return true;
        }

        @Override
        public boolean mayReadAll(RemotePeer remote, String collection) {
            return true;
        }

        @Override
        public boolean mayWrite(RemotePeer remote, DocumentKey key) {
            return true;
        }
    };

    /** Whether this device sends the collection to this kind of peer at all. */
    boolean isInScope(RemotePeer remote, String collection);

    /** The collections that are out of scope for some peers. */
    SortedSet<String> scopedCollections();

    /** Whether the remote peer may receive the document. */
    boolean mayRead(RemotePeer remote, DocumentKey key);

    /** Whether {@link #mayRead} is true for every document of the collection. */
    default boolean mayReadAll(RemotePeer remote, String collection) {
        return false;
    }

    /**
     * For each collection that the remote peer may read only in part, a tag above 1 that identifies its permissions. If a tag differs from the
     * previous session's, the peers reconcile the collection. Tags are constant within a session: a peer with new permissions reconnects.
     */
    default SortedMap<String, Long> readRules(RemotePeer remote) {
        return Collections.emptySortedMap();
    }

    /** Whether the remote peer's changes to the document are accepted. */
    boolean mayWrite(RemotePeer remote, DocumentKey key);

    /** The documents that this device itself may hold; null for all. It evicts the others once a server has them. */
    default @Nullable Predicate<DocumentKey> own() {
        return null;
    }
}
