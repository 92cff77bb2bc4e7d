package io.ibid.core.sync.wire;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@link EntryBase}s of one lane, in the order of their last use. Both ends make the same changes in the same order,
 * so an entry can name its base by its age, which is 1 for the newest. Loop only.
 */
final class LaneBases {
    /** Null for a reader, whose bases no other session has. */
    private final @Nullable BasePool pool;

    private final Map<DocumentKey, EntryBase> oldestFirst = new LinkedHashMap<>();
    private long bytes;
    /** How many of the newest bases were used since {@link #startPeriod}. */
    private int recent;
    /** Whether the lane has reused a piece since its dictionaries were reset. An observer then lacks its bases. */
    private boolean hasReusedPiece;

    LaneBases(@Nullable BasePool pool) {
        this.pool = pool;
    }

    int size() {
        return oldestFirst.size();
    }

    long bytes() {
        return bytes;
    }

    @Nullable
    EntryBase find(DocumentKey key) {
        return oldestFirst.isEmpty() ? null : oldestFirst.get(key);
    }

    /** Returns 0 if the document has no base. */
    @SuppressWarnings("ReferenceEquality") // saves comparing the keys
    int ageOf(DocumentKey key) {
        EntryBase wanted = find(key);
        int age = wanted == null ? 0 : size();
        for (var bases = oldestFirst.values().iterator(); age > 0 && bases.next() != wanted; ) {
            age--;
        }
        return age;
    }

    EntryBase ofAge(long age) {
        int next = size();
        for (EntryBase base : oldestFirst.values()) {
            if (next-- == age) {
                return base;
            }
        }
        throw new ProtocolException("CHUNK with an entry against base " + Long.toUnsignedString(age) + " of " + size());
    }

    /** Makes this the newest base, and evicts the oldest ones beyond the lane's limits. */
    void put(EntryBase base) {
        if (SyncThreshold.LANE_BASES_BYTES.isExceededBy(base.bytes())) {
            throw new ProtocolException(
                    FaultCode.LIMIT,
                    "CHUNK with a base of " + base.bytes() + " bytes; " + SyncThreshold.LANE_BASES_BYTES.value()
                            + " are allowed");
        }
        int age = ageOf(base.key());
        recent += age == 0 || age > recent ? 1 : 0;
        EntryBase shared = pool == null ? base : pool.retain(base);
        remove(base.key());
        int sizeBefore = size();
        try {
            oldestFirst.put(base.key(), shared);
        } finally {
            // A map that runs out of memory while it grows has stored the entry already.
            bytes += size() > sizeBefore ? base.bytes() : 0;
        }
        keepNewest(SyncThreshold.LANE_BASES.cap(countWithin(SyncThreshold.LANE_BASES_BYTES.cap(bytes))));
    }

    /** Returns how many of the newest bases fit into so many bytes. */
    int countWithin(long bytesMax) {
        int count = size();
        long left = bytes;
        for (var bases = oldestFirst.values().iterator(); left > bytesMax; count--) {
            left -= bases.next().bytes();
        }
        return count;
    }

    void keepNewest(int count) {
        while (size() > count) {
            remove(oldestFirst.keySet().iterator().next());
        }
        recent = Math.min(recent, size());
        if (oldestFirst.isEmpty() && bytes != 0) {
            throw new AssertionError("a lane without bases counts " + bytes + " bytes for them");
        }
    }

    private void remove(DocumentKey key) {
        EntryBase removed = oldestFirst.remove(key);
        if (removed != null) {
            bytes -= removed.bytes();
            if (pool != null) {
                pool.release(removed);
            }
        }
    }

    /** Returns how many of the newest bases were used since the last call. */
    int startPeriod() {
        int used = recent;
        recent = 0;
        return used;
    }

    /** Returns the bases, the oldest first. */
    List<EntryBase> snapshot() {
        return new ArrayList<>(oldestFirst.values());
    }

    void restore(List<EntryBase> snapshot) {
        keepNewest(0);
        snapshot.forEach(this::put);
    }

    /** Called at the CUT of this backfill lane, since the live lane carries the further changes of its documents. */
    void moveTo(LaneBases live) {
        if (!hasReusedPiece) {
            oldestFirst.values().forEach(live::put);
        }
        keepNewest(0);
    }

    void onPieceReused() {
        hasReusedPiece = true;
    }

    void onDictionariesReset() {
        if (hasReusedPiece) {
            keepNewest(0);
        }
        hasReusedPiece = false;
    }
}
