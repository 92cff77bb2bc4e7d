package io.ibid.core.sync.setaside;

import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.progress.PeerRegistry;
import io.ibid.core.sync.wire.SetAsideReason;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * The set-aside documents of all remote peers, for readers off the loop. {@link PeerRegistry} updates it on the loop.
 */
public final class SetAsideIndex {
    private static final Logger log = Logs.of(SetAsideIndex.class);

    private volatile SortedMap<PeerKey, SetAside> byPeer = Collections.emptySortedMap();

    public SetAsideIndex() {}

    /** Returns an immutable snapshot, of only those peers with which something does not sync. */
    public SortedMap<PeerKey, SetAside> byPeer() {
        return byPeer;
    }

    /** Returns the documents that do not sync to the peer. */
    public SetAsideList outgoing(PeerKey peer) {
        return byPeer.getOrDefault(peer, SetAside.NONE).outgoing();
    }

    /** Like {@link #put}, and warns of the first document that cannot be sent to the peer. */
    public void update(PeerKey peer, SetAside next) {
        SetAside before = byPeer.getOrDefault(peer, SetAside.NONE);
        if (before.outgoing().documents().isEmpty()
                && !next.outgoing().documents().isEmpty()) {
            log.warn(
                    "Sync to {}: {}. system:sync_degradations lists all such documents",
                    peer,
                    next.outgoing().describeFirst());
        }
        put(peer, next);
    }

    public void put(PeerKey peer, SetAside setAside) {
        boolean isEmpty = setAside.outgoing().isEmpty() && setAside.incoming().isEmpty();
        if (!isEmpty || byPeer.containsKey(peer)) {
            SortedMap<PeerKey, SetAside> next = new TreeMap<>(byPeer);
            next.compute(peer, (key, before) -> isEmpty ? null : setAside);
            byPeer = Collections.unmodifiableSortedMap(next);
        }
    }

    /**
     * Returns whether some remote peer has refused the document only for its timestamp, and so will accept it later.
     */
    public boolean isRefusedForClock(DocumentKey key) {
        for (SetAside setAside : byPeer.values()) {
            SetAsideList.Entry entry = setAside.outgoing().documents().get(key);
            if (entry != null && entry.reason() == SetAsideReason.CLOCK) {
                return true;
            }
        }
        return false;
    }
}
