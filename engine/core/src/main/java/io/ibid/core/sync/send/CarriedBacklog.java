package io.ibid.core.sync.send;

import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Spreads the offers of carried copies to a server over several units. A unit is applied as a whole, so one with all of
 * them would keep the device's own work waiting, and might never cross a link that breaks. Loop only.
 */
final class CarriedBacklog {
    private static final int UNIT_BYTES = 256 << 10;

    private record WaitingCopy(DocumentKey key, long bytes) {}

    private final ArrayDeque<WaitingCopy> waiting = new ArrayDeque<>(0);
    private long offeredBytes;

    /** Returns whether the open unit has room for the copy. Otherwise the copy waits for a later one. */
    boolean admit(Record copy) {
        long bytes = copy.sizeBytes() + Refusals.listedBytes(copy.key());
        if (offeredBytes >= UNIT_BYTES) {
            waiting.add(new WaitingCopy(copy.key(), bytes));
            return false;
        }
        offeredBytes += bytes;
        return true;
    }

    /** Returns the documents for the next unit, once the remote peer has acknowledged one. */
    List<DocumentKey> onAck() {
        List<DocumentKey> next = new ArrayList<>();
        for (long bytes = 0; bytes < UNIT_BYTES && !waiting.isEmpty(); ) {
            WaitingCopy copy = waiting.remove();
            bytes += copy.bytes;
            next.add(copy.key);
        }
        offeredBytes = 0;
        return next;
    }
}
