package io.ibid.simulation.oracle;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The documents that one peer may lack because of an eviction, a restore or damage. The peer's own gap lasts until the
 * document is back. The peer also inherits a gap from a unit that may omit a document, but brings changes that depend
 * on it. An inherited gap exempts the peer from causal order until the document arrives, but from no other
 * invariant.
 */
final class Gaps {
    private static final long OPEN = Long.MAX_VALUE;

    /** The versions that the peer had, and has not got back. */
    private final SortedMap<DocumentKey, VersionVector> lost = new TreeMap<>();

    /** The commit that closed the latest gap of each document, or {@link #OPEN}. */
    private final SortedMap<DocumentKey, Long> closedAt = new TreeMap<>();

    void lose(DocumentKey key, VersionVector had) {
        lost.merge(key, had, VersionVector::join);
        closedAt.put(key, OPEN);
    }

    void inherit(DocumentKey key) {
        closedAt.put(key, OPEN);
    }

    /** Closes the gap if the document is back, with all events that the peer's other documents depend on. */
    void closeIfBack(DocumentKey key, VersionVector has, VersionVector needs, long commit) {
        lost.computeIfPresent(key, (same, had) -> had.isAtMost(has) ? null : had);
        if (isOpen(key) && !isLost(key) && needs.isAtMost(has)) {
            closedAt.put(key, commit);
        }
    }

    boolean isLost(DocumentKey key) {
        return lost.containsKey(key);
    }

    boolean isOpen(DocumentKey key) {
        return closedAt.getOrDefault(key, 0L) == OPEN;
    }

    /** The documents that had a gap at this commit or later. */
    List<DocumentKey> openSince(long commit) {
        return closedAt.entrySet().stream()
                .filter(gap -> gap.getValue() > commit)
                .map(Map.Entry::getKey)
                .toList();
    }
}
