package io.ibid.core.sync.send;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Set;
import java.util.TreeSet;

/**
 * The documents that the remote peer has reported as evicted in this session. A version that the peer sent before the
 * eviction may commit here after the report. So for these documents, a version's origin does not prove that the peer
 * still has it. Loop only.
 */
final class RemoteEvictions {
    private final Set<DocumentKey> documents = new TreeSet<>();

    private long lastForget;
    /** The last FORGET that a CUT has confirmed; 0 stands for the list in RESUME. */
    private long confirmedForget = -1;

    /** Accepts the number of a FORGET, which must be the next one. */
    void advanceTo(long forget) {
        if (forget != lastForget + 1) {
            throw new ProtocolException("FORGET " + forget + " after " + lastForget);
        }
        lastForget = forget;
    }

    /** Returns whether reported evictions wait for a CUT. The remote peer reports further ones only after that CUT. */
    boolean awaitsCut() {
        return !documents.isEmpty() && confirmedForget < lastForget;
    }

    /** Returns the number of the last FORGET, for a CUT. */
    long confirm() {
        confirmedForget = lastForget;
        return lastForget;
    }

    void add(DocumentKey key) {
        if (!hasOverflowed()) {
            documents.add(key);
        }
    }

    /** Returns whether there were too many evictions to remember, so that any document may have been evicted. */
    private boolean hasOverflowed() {
        return SyncThreshold.REMEMBERED_EVICTIONS.isExceededBy(documents.size());
    }

    boolean mayContain(DocumentKey key) {
        return hasOverflowed() || documents.contains(key);
    }
}
