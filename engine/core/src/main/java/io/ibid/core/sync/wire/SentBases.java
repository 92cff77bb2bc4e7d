package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Delta;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import org.jspecify.annotations.Nullable;

/** The bases of a session's outgoing lanes. Decides which entries are written as differences. Loop only. */
final class SentBases {
    private final BasePool pool;
    private final ByLane<LaneBases> lanes = new ByLane<>();
    /** The bytes that the remote peer wants to keep for one lane at most. */
    private long limitBytes = BaseRetention.UNLIMITED;

    SentBases(BasePool pool) {
        this.pool = pool;
    }

    LaneBases lane(int lane) {
        return lanes.get(lane, number -> new LaneBases(pool));
    }

    void setLimit(long bytes) {
        limitBytes = bytes;
    }

    /**
     * Returns the writer for the delta's entry, and keeps the document's next base. Returns null if the entry is to be
     * written in full, which leaves the bases as they are.
     */
    @Nullable
    DifferenceWriter advance(int lane, DocumentKey key, Delta delta, DictionaryWriter dictionaries) {
        LaneBases bases = lane(lane);
        EntryBase base = bases.find(key);
        if ((base == null && !isWorthABase(lane, delta)) || bases.bytes() >= limitBytes) {
            return null;
        }
        DifferenceWriter writer =
                new DifferenceWriter(dictionaries, base == null ? EntryBase.empty(key) : base, bases.ageOf(key), delta);
        EntryBase next = writer.nextBase();
        if (next.bytes() > Math.min(limitBytes, SyncThreshold.LANE_BASES_BYTES.value()) || !pool.hasRoom(base, next)) {
            return null;
        }
        bases.put(next);
        return writer;
    }

    /** Most documents of a backfill do not change in that session, so only those with very many writers get a base. */
    private static boolean isWorthABase(int lane, Delta delta) {
        if (lane > 0) {
            return SyncThreshold.DICTIONARY_VECTOR_ACTORS.isExceededBy(
                    delta.vv().size());
        }
        boolean isRepetitive = SyncThreshold.BASE_ITEMS.isReachedBy(
                delta.vv().size() + delta.epochs().size());
        for (int i = 0; i < delta.slots().size() && !isRepetitive; i++) {
            isRepetitive = delta.slots().slot(i).size() > 1;
        }
        return isRepetitive;
    }

    void onDictionariesReset() {
        lanes.from(0).forEach(LaneBases::onDictionariesReset);
    }

    /** Frees the bases, and keeps none from now on. Idempotent. */
    void close() {
        limitBytes = 0;
        lanes.from(0).forEach(bases -> bases.keepNewest(0));
    }
}
