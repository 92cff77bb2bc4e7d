package io.ibid.core.attachment.store;

import io.ibid.core.store.record.AttachmentId;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts the handles, streams and transfers that hold each blob. Loop only. */
public final class Pins {
    private final SortedMap<AttachmentId, Integer> counts = new TreeMap<>();

    public void add(AttachmentId id) {
        counts.merge(id, 1, Integer::sum);
    }

    public void remove(AttachmentId id) {
        if (!counts.containsKey(id)) {
            throw new AssertionError("the attachment " + id + " was unpinned more often than pinned");
        }
        counts.computeIfPresent(id, (any, count) -> count == 1 ? null : count - 1);
    }

    public boolean holds(AttachmentId id) {
        return counts.containsKey(id);
    }
}
