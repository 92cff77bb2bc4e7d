package io.ibid.core.sync.shared;

import io.ibid.core.env.Timers;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** BackfillRegistry that broke off with their session, until their supplier is met again or a day has passed. Loop only. */
public final class InterruptedBackfills {
    private final Scratch scratch;
    private final Timers timers;
    private final SortedMap<StoreId, List<Kept>> bySupplier = new TreeMap<>();

    private record Kept(PartialBackfill download, Timers.Timer end) {}

    InterruptedBackfills(Scratch scratch, Timers timers) {
        this.scratch = scratch;
        this.timers = timers;
    }

    void leave(StoreId supplier, PartialBackfill download) {
        Timers.Timer end = timers.after(SyncThreshold.INTERRUPTED_BACKFILL_MS.startTimer(), () -> {
            SyncThreshold.INTERRUPTED_BACKFILL_MS.expired();
            bySupplier.getOrDefault(supplier, new ArrayList<>()).removeIf(one -> one.download() == download);
            discard(download);
        });
        bySupplier.computeIfAbsent(supplier, id -> new ArrayList<>()).add(new Kept(download, end));
    }

    /** Hands over what is left of the supplier's. */
    public List<PartialBackfill> take(StoreId supplier) {
        List<Kept> left = bySupplier.remove(supplier);
        return left == null ? List.of() : left.stream().map(this::taken).toList();
    }

    /** A timer that goes on would hold what was staged in memory for the rest of the day. */
    private PartialBackfill taken(Kept kept) {
        kept.end().cancel();
        return kept.download();
    }

    /** They have to begin again: the room is needed, or documents were evicted here on which they were to build. */
    public void discardAll() {
        bySupplier.values().forEach(left -> left.forEach(kept -> discard(taken(kept))));
        bySupplier.clear();
    }

    public void discard(PartialBackfill download) {
        download.discard(scratch);
    }
}
