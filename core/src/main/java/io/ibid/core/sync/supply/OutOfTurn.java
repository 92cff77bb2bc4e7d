package io.ibid.core.sync.supply;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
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
    final TreeSet<DocumentKey> arrived = new TreeSet<>();
    /** What was sent, and at which commit: need not be sent again there. */
    final TreeMap<DocumentKey, Long> sent = new TreeMap<>();

    /** Documents that wait. */
    int size() {
        return needed.size() + forgotten.size() + owed.size() + retried.size();
    }
}
