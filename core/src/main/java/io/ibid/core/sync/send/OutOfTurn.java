package io.ibid.core.sync.send;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Documents that a lane has to send besides those that its cursor comes to, and those of this unit that it has. Loop only. */
final class OutOfTurn {
    /** To be sent by what the partner has of them. */
    final SequencedMap<DocumentKey, VersionVector> needed = new LinkedHashMap<>();
    /** To be sent whole, if the partner still wants them: it has evicted them. */
    final SequencedMap<DocumentKey, Boolean> forgotten = new LinkedHashMap<>();
    /** To be sent although no query selects them: they left one, or the partner's own version of them is behind. */
    final SequencedMap<DocumentKey, Boolean> owed = new LinkedHashMap<>();
    /** Set aside earlier: the remote peer is asked whether it still lacks them and would accept them now. */
    final SequencedMap<DocumentKey, Boolean> retried = new LinkedHashMap<>();

    /** Selected only now, so the partner hardly has them. */
    private final TreeSet<DocumentKey> arrived = new TreeSet<>();
    /** What was sent, and at which commit: need not be sent again there. */
    private final TreeMap<DocumentKey, Long> sent = new TreeMap<>();

    void addArrived(DocumentKey key) {
        if (!hasTooManyArrivals()) {
            arrived.add(key);
        }
    }

    /** With too many to remember, any document may have: sending it whole costs less than a round of NEED for each batch of them. */
    boolean mayHaveArrived(DocumentKey key) {
        return hasTooManyArrivals() || arrived.contains(key);
    }

    private boolean hasTooManyArrivals() {
        return SyncThreshold.TRACKED_DOCUMENTS.isExceededBy(arrived.size());
    }

    /** With too many to remember, a document may be sent twice. */
    void addSent(DocumentKey key, long commit) {
        if (!SyncThreshold.TRACKED_DOCUMENTS.isReachedBy(sent.size())) {
            sent.put(key, commit);
        }
    }

    boolean wasSent(DocumentKey key, long commit) {
        Long sentAt = sent.get(key);
        return sentAt != null && sentAt == commit;
    }

    void clearSent() {
        sent.clear();
    }

    /** A CUT has closed the unit. */
    void cut() {
        arrived.clear();
        sent.clear();
    }

    /** Documents that wait. */
    int size() {
        return needed.size() + forgotten.size() + owed.size() + retried.size();
    }
}
