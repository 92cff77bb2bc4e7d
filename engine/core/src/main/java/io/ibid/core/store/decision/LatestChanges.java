package io.ibid.core.store.decision;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.UndoActors;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.threshold.StoreThreshold;
import java.util.TreeMap;

/**
 * Tracks the newest change of each author that has arrived since the store was opened. Each change of an actor depends
 * on that actor's earlier changes. So if a change arrives after a newer one of the same actor, the newer one was shown
 * without its dependency. Dependencies between actors are not tracked. Confined to the holder of the write lock.
 */
final class LatestChanges {

    private final TreeMap<Actor, Dot> byAuthor = new TreeMap<>();

    /**
     * Whether a document's newer version brings a change that is no later than the newest known change of its actor.
     */
    boolean isLate(VersionVector before, VersionVector after) {
        for (int i = 0; i < after.size(); i++) {
            Actor actor = after.actor(i);
            Dot latest = byAuthor.get(Author.prefixOf(actor));
            if (latest != null
                    && latest.actor().equals(actor)
                    && Long.compareUnsigned(after.hlc(i), latest.hlc()) <= 0
                    && Long.compareUnsigned(after.hlc(i), before.get(actor)) > 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * @param hlcMax later times are ignored: they come from a wrong clock, and imply nothing about the order of other
     *     changes
     */
    void add(VersionVector vv, long hlcMax) {
        for (int i = 0; i < vv.size(); i++) {
            // The events of INITIAL documents and of undos are dated back.
            if (!vv.actor(i).isInitial()
                    && !UndoActors.contains(vv.actor(i))
                    && Long.compareUnsigned(vv.hlc(i), hlcMax) <= 0) {
                add(Author.prefixOf(vv.actor(i)), new Dot(vv.hlc(i), vv.actor(i)));
            }
        }
    }

    void clear() {
        byAuthor.clear();
    }

    void add(LatestChanges others) {
        others.byAuthor.forEach(this::add);
    }

    private void add(Actor author, Dot change) {
        Dot latest = byAuthor.get(author);
        if (latest == null
                ? !StoreThreshold.TRACKED_AUTHORS.isReachedBy(byAuthor.size())
                : change.compareTo(latest) > 0) {
            byAuthor.put(author, change);
        }
    }
}
