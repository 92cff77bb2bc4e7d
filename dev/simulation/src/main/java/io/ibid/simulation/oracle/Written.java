package io.ibid.simulation.oracle;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The oracle's record of one transaction.
 *
 * @param origin the peer that wrote it
 * @param time its hybrid timestamp
 * @param dots its event in each document
 * @param deleted the documents that it deletes
 * @param past the events that its author could see, with their dependencies
 */
record Written(
        int id,
        int origin,
        long time,
        SortedMap<DocumentKey, Dot> dots,
        SortedSet<DocumentKey> deleted,
        SortedMap<DocumentKey, VersionVector> past) {

    Dot dot(DocumentKey key) {
        Dot dot = dots.get(key);
        if (dot == null) {
            throw new AssertionError("transaction " + id + " did not write " + key);
        }
        return dot;
    }

    /** Adds the events that a peer must also show once it shows this transaction. */
    void joinTo(TreeMap<DocumentKey, VersionVector> need) {
        past.forEach((key, vector) -> need.merge(key, vector, VersionVector::join));
        dots.forEach((key, dot) -> need.merge(key, VersionVector.of(dot.actor(), dot.hlc()), VersionVector::join));
    }

    /** Whether the event leaves no live field in the document. */
    static boolean isDeletion(Delta delta) {
        for (int i = 0; i < delta.slots().size(); i++) {
            if (delta.slots().slot(i).isLive()) {
                return false;
            }
        }
        return delta.complete();
    }

    /**
     * Returns the dot of a local write. Returns null for an INITIAL document, which is the same event on every peer,
     * and belongs to no transaction.
     */
    static @Nullable Dot newDot(VersionVector before, VersionVector after) {
        boolean isInitial = false;
        for (int i = 0; i < after.size(); i++) {
            Dot dot = new Dot(after.hlc(i), after.actor(i));
            if (!before.covers(dot)) {
                if (!dot.actor().isInitial()) {
                    return dot;
                }
                isInitial = true;
            }
        }
        if (isInitial) {
            return null;
        }
        throw new Violation("I7", "a local write has reused a known dot");
    }
}
