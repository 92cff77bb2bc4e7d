package io.ibid.simulation.scenario;

import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One document that is not for everybody, as one peer sees it. Immutable.
 *
 * @param reader who may not have it; null: nobody may, nor change it here
 * @param self who sees it so
 */
public record Forbidden(DocumentKey document, @Nullable PeerKey reader, PeerKey self) implements Access {
    private static final long RULES = 2;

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
        return !key.equals(document) || (reader != null && !reader.equals(partner.peerKey()));
    }

    @Override
    public SortedMap<String, Long> readRules(RemotePeer partner) {
        SortedMap<String, Long> rules = new TreeMap<>();
        if (partner.peerKey().equals(reader)) {
            rules.put(document.collection(), RULES);
        }
        return rules;
    }

    @Override
    public boolean mayWrite(RemotePeer partner, DocumentKey key) {
        return !key.equals(document) || reader != null;
    }

    @Override
    public @Nullable Predicate<DocumentKey> own() {
        return self.equals(reader) ? key -> !key.equals(document) : null;
    }
}
