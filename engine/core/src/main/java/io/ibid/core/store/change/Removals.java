package io.ibid.core.store.change;

import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.threshold.StoreThreshold;

/**
 * The rule for purging field removals: a removal is purged once it is a day old and not among the newest sixteen of its
 * document. Purging is safe at any time, because a peer that was offline for longer gets the whole document instead of
 * a delta. The rule depends only on the document and the time, because replicas must agree on it.
 */
public final class Removals {

    private Removals() {}

    /** Purges the removals that are due, and returns whether there were any. */
    public static boolean purge(Document document, long nowHlc) {
        long keptSinceMs = HybridClock.milliseconds(nowHlc) - StoreThreshold.KEPT_FIELD_REMOVAL_MS.value();
        return document.reapTombs(keptSinceMs, StoreThreshold.KEPT_FIELD_REMOVALS.intValue()) > 0;
    }
}
