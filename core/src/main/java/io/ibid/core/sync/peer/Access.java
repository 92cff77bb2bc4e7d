package io.ibid.core.sync.peer;

import io.ibid.core.store.record.DocumentKey;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a partner may have and may change: asked for every document before it is sent and before it is taken, in this order, on the
 * current version. Decided by names and ids alone. Besides the sync scopes this version has one rule, {@link #ALL}; credentials will bring
 * others.
 */
public interface Access {

    /** Everybody may do everything. */
    Access ALL = new Access() {
        @Override
        public boolean isInScope(RemotePeer partner, String collection) {
            return true;
        }

        @Override
        public SortedSet<String> scopedCollections() {
            return Collections.emptySortedSet();
        }

        @Override
        public boolean mayRead(RemotePeer partner, DocumentKey key) {
            return true;
        }

        @Override
        public boolean mayReadAll(RemotePeer partner, String collection) {
            return true;
        }

        @Override
        public boolean mayWrite(RemotePeer partner, DocumentKey key) {
            return true;
        }
    };

    /** Whether this device sends the collection to such a partner at all. */
    boolean isInScope(RemotePeer partner, String collection);

    /** The collections that are not in everybody's scope. */
    SortedSet<String> scopedCollections();

    /** Whether the partner may have the document. */
    boolean mayRead(RemotePeer partner, DocumentKey key);

    /** Whether {@link #mayRead} is true for every document of the collection. */
    default boolean mayReadAll(RemotePeer partner, String collection) {
        return false;
    }

    /**
     * What stands for the partner's right to read, per collection of which it may not read all: a number above 1. With another number than
     * in the session before, both compare what they have of the collection. The same throughout a session: who gets other rights greets anew.
     */
    default SortedMap<String, Long> readRules(RemotePeer partner) {
        return Collections.emptySortedMap();
    }

    /** Whether a change of the document is taken from the partner. */
    boolean mayWrite(RemotePeer partner, DocumentKey key);

    /** Which documents this device itself may have; null: all. What it has of others leaves it once a server has it. */
    default @Nullable Predicate<DocumentKey> own() {
        return null;
    }
}
