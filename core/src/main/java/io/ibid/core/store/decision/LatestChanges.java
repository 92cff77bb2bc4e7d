package io.ibid.core.store.decision;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.threshold.StoreThreshold;
import java.util.TreeMap;

/**
 * Of each author the newest change that is here, since the store was opened. An author knows all that it has written before, so a change that comes
 * after a newer one of the same author was missing: something was shown without what it depends on. Of what other authors knew it says nothing.
 * Confined to the holder of the write lock.
 */
final class LatestChanges {

    private final TreeMap<Actor, Long> byAuthor = new TreeMap<>();

    /** Whether a document's newer version brings something that an author wrote before, or together with, what is here of him already. */
    boolean isLate(VersionVector before, VersionVector after) {
        for (int i = 0; i < after.size(); i++) {
            Actor author = after.actor(i);
            Long latest = byAuthor.get(author);
            if (latest != null
                    && Long.compareUnsigned(after.hlc(i), latest) <= 0
                    && Long.compareUnsigned(after.hlc(i), before.get(author)) > 0) {
                return true;
            }
        }
        return false;
    }

    /** @param hlcMax the times of documents that were written with a wrong clock lie beyond it, and say nothing of the order of others */
    void add(VersionVector vv, long hlcMax) {
        for (int i = 0; i < vv.size(); i++) {
            Actor author = vv.actor(i);
            if (!author.isInitial() && Long.compareUnsigned(vv.hlc(i), hlcMax) <= 0) {
                add(author, vv.hlc(i));
            }
        }
    }

    void clear() {
        byAuthor.clear();
    }

    void add(LatestChanges others) {
        others.byAuthor.forEach(this::add);
    }

    private void add(Actor author, long hlc) {
        Long latest = byAuthor.get(author);
        if (latest == null
                ? !StoreThreshold.TRACKED_AUTHORS.isReachedBy(byAuthor.size())
                : Long.compareUnsigned(hlc, latest) > 0) {
            byAuthor.put(author, hlc);
        }
    }
}
