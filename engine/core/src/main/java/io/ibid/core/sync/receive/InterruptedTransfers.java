package io.ibid.core.sync.receive;

import io.ibid.core.env.Timers;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps interrupted transfers between two sessions, until their sender reconnects or a day has passed. Loop only. */
final class InterruptedTransfers {
    private final Timers timers;
    private final SortedMap<StoreId, Kept> bySender = new TreeMap<>();

    private record Kept(InterruptedTransfer transfer, Timers.Timer expiry) {}

    InterruptedTransfers(Timers timers) {
        this.timers = timers;
    }

    void keep(StoreId sender, InterruptedTransfer transfer) {
        if (!transfer.isEmpty()) {
            discard(sender);
            Timers.Timer expiry = timers.after(SyncThreshold.INTERRUPTED_BACKFILL_MS.startTimer(), () -> {
                SyncThreshold.INTERRUPTED_BACKFILL_MS.expired();
                discard(sender);
            });
            bySender.put(sender, new Kept(transfer, expiry));
        }
    }

    /** Returns whether all changes that are kept for the sender have reached the scratch storage. */
    boolean isFlushed(StoreId sender) {
        Kept kept = bySender.get(sender);
        return kept == null || kept.transfer.isFlushed();
    }

    /** Removes and returns the sender's transfer, which the caller resumes or discards; null if there is none. */
    @Nullable
    InterruptedTransfer take(StoreId sender) {
        Kept kept = bySender.remove(sender);
        if (kept == null) {
            return null;
        }
        kept.expiry.cancel();
        return kept.transfer;
    }

    /** Voids the checkpoints of all backfills. */
    void restartBackfills() {
        for (StoreId sender : List.copyOf(bySender.keySet())) {
            // A full heap must not leave a transfer here whose lanes are discarded.
            Kept kept = Objects.requireNonNull(bySender.remove(sender));
            bySender.put(sender, new Kept(kept.transfer.withoutLanes(lane -> !lane.isLive()), kept.expiry));
        }
    }

    void discard(StoreId sender) {
        InterruptedTransfer transfer = take(sender);
        if (transfer != null) {
            transfer.discard();
        }
    }

    /**
     * Discards the transfers that the peer has sent under other store ids. A crash may have lost the record that those
     * ids were the peer's.
     */
    void discardFormerStores(RemotePeer remote) {
        bySender.entrySet().stream()
                .filter(kept -> kept.getValue().transfer.peer().equals(remote.peerKey())
                        && !kept.getKey().equals(remote.storeId()))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::discard);
    }

    void discardAll() {
        List.copyOf(bySender.keySet()).forEach(this::discard);
    }
}
