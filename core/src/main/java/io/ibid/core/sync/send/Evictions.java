package io.ibid.core.sync.send;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * Documents that a partner has evicted in this session. What it sent of them before may arrive here after we were told, so that a version with
 * its mark is not what it has. Loop only.
 */
final class Evictions {
    private Set<DocumentKey> evicted = Collections.emptySet();
    private boolean isTooMuch;
    private long seen;

    /** The partner tells of some more. */
    void on(Message.Forget forget) {
        if (forget.number() != seen + 1) {
            throw new ProtocolException("FORGET " + forget.number() + " after " + seen);
        }
        seen = forget.number();
    }

    /** The last FORGET that was taken. */
    long seen() {
        return seen;
    }

    void add(DocumentKey key) {
        if (isTooMuch) {
            return;
        }
        evicted = evicted.isEmpty() ? new TreeSet<>() : evicted;
        evicted.add(key);
        if (SyncThreshold.REMEMBERED_EVICTIONS.isExceededBy(evicted.size())) {
            isTooMuch = true;
            evicted = Collections.emptySet();
        }
    }

    /** Whether the partner may have lost a version that came from it. */
    boolean mayConcern(DocumentKey key) {
        return isTooMuch || evicted.contains(key);
    }
}
