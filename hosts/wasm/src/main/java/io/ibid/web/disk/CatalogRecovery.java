package io.ibid.web.disk;

import io.ibid.core.value.ByteReader;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The intact frames of a {@link Catalog} whose copies are both damaged. A change states the whole page list of each
 * file that it names, so it is of use even if earlier ones are lost.
 */
final class CatalogRecovery {
    private final TreeMap<Long, ByteReader> bySequence = new TreeMap<>();
    private long snapshotSequence;

    void add(long sequence, ByteReader content, boolean isSnapshot) {
        if (isSnapshot && sequence > snapshotSequence) {
            snapshotSequence = sequence;
            bySequence.put(sequence, content);
        } else {
            bySequence.putIfAbsent(sequence, content);
        }
    }

    long lastSequence() {
        return bySequence.isEmpty() ? 0 : bySequence.lastKey();
    }

    /** Returns the newest snapshot, and the changes since. */
    List<ByteReader> contents() {
        return new ArrayList<>(bySequence.tailMap(snapshotSequence, true).values());
    }
}
