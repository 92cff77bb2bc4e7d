package io.ibid.simulation.oracle;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** What one peer's readers have been shown. */
final class Shown {
    /** Transactions, by their numbers. */
    final BitSet seen = new BitSet();
    /** Evictions that were decided: a crash may come between their commit and its publication. */
    final TreeSet<DocumentKey> evicted = new TreeSet<>();

    /** What all that depends on. */
    final TreeMap<DocumentKey, VersionVector> need = new TreeMap<>();
    /** What was there of each document since which commit; nothing since it was evicted. */
    final TreeMap<DocumentKey, TreeMap<Long, VersionVector>> history = new TreeMap<>();

    void note(DocumentKey key, long commit, VersionVector vv) {
        history.computeIfAbsent(key, fresh -> new TreeMap<>()).put(commit, vv);
    }

    VersionVector at(DocumentKey key, long commit) {
        Map.Entry<Long, VersionVector> last =
                history.getOrDefault(key, new TreeMap<>()).floorEntry(commit);
        return last == null ? VersionVector.EMPTY : last.getValue();
    }
}
