package io.ibid.core.sync.receive;

import io.ibid.core.env.Timers;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Keeps interrupted backfills between two sessions, until their sender reconnects or a day has passed. Loop only. */
final class InterruptedBackfills {
    private final Timers timers;
    private final SortedMap<StoreId, List<Kept>> bySender = new TreeMap<>();

    private record Kept(InterruptedBackfill backfill, Timers.Timer expiry) {
        /** A running timer would keep the staged changes in memory for the rest of the day. */
        InterruptedBackfill release() {
            expiry.cancel();
            return backfill;
        }
    }

    InterruptedBackfills(Timers timers) {
        this.timers = timers;
    }

    @SuppressWarnings("ReferenceEquality") // two backfills without segments can be equal
    void keep(StoreId sender, InterruptedBackfill backfill) {
        Timers.Timer expiry = timers.after(SyncThreshold.INTERRUPTED_BACKFILL_MS.startTimer(), () -> {
            SyncThreshold.INTERRUPTED_BACKFILL_MS.expired();
            bySender.getOrDefault(sender, new ArrayList<>()).removeIf(kept -> kept.backfill == backfill);
            backfill.discard();
        });
        bySender.computeIfAbsent(sender, first -> new ArrayList<>()).add(new Kept(backfill, expiry));
    }

    /** Removes and returns the sender's backfills. The caller resumes or discards each of them. */
    List<InterruptedBackfill> take(StoreId sender) {
        List<Kept> kept = bySender.remove(sender);
        return kept == null ? List.of() : kept.stream().map(Kept::release).toList();
    }

    void discardAll() {
        bySender.values().forEach(all -> all.forEach(kept -> kept.release().discard()));
        bySender.clear();
    }
}
