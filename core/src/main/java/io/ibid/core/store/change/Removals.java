package io.ibid.core.store.change;

import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.threshold.StoreThreshold;

/**
 * When field removals are forgotten: beyond the newest sixteen of a document, and after a day. It is safe at any time;
 * whoever was away for longer gets the whole document instead of a part. Stateless, and a function of the document and
 * the time alone, because replicas must agree on it.
 */
public final class Removals {

    private Removals() {}

    /** Forgets what is due; says whether anything was. */
    public static boolean forget(Document document, long nowHlc) {
        long keptSinceMs = HybridClock.milliseconds(nowHlc) - StoreThreshold.KEPT_FIELD_REMOVAL_MS.value();
        return document.reapTombs(keptSinceMs, StoreThreshold.KEPT_FIELD_REMOVALS.intValue()) > 0;
    }
}
