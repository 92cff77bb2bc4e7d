package io.ibid.core.sync.receive;

import io.ibid.core.env.Timers;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps interrupted transfers between two sessions, until their sender reconnects or a day has passed. Loop only. */
final class InterruptedTransfers {
    /** A parked backfill takes up staging space, which the app may need for other subscriptions. */
    private static final long PARKED_MS_MAX = 60_000;

    private final Timers timers;
    private final SortedMap<StoreId, Kept> bySender = new TreeMap<>();

    /** The backfills that wait beside a session until the restarted app subscribes to their queries again. */
    private final SortedMap<StoreId, Kept> parked = new TreeMap<>();

    /** The queries of the backfills that an earlier process has saved, until the app subscribes to them. */
    private final Set<QueryKey> unclaimed = new TreeSet<>();

    private record Kept(InterruptedTransfer transfer, Timers.Timer expiry) {}

    InterruptedTransfers(Timers timers) {
        this.timers = timers;
    }

    void keep(StoreId sender, InterruptedTransfer transfer) {
        if (!transfer.isEmpty()) {
            discard(bySender, sender);
            Timers.Timer expiry = timers.after(SyncThreshold.INTERRUPTED_BACKFILL_MS.startTimer(), () -> {
                SyncThreshold.INTERRUPTED_BACKFILL_MS.expired();
                discard(sender);
            });
            bySender.put(sender, new Kept(transfer, expiry));
        }
    }

    void keepSaved(StoreId sender, InterruptedTransfer transfer) {
        transfer.lanes().forEach(lane -> unclaimed.addAll(lane.queries()));
        keep(sender, transfer);
    }

    /**
     * Removes the sender's lanes, the parked ones included, and returns those that the session may offer. A saved backfill to
     * which the app has not subscribed yet is parked.
     */
    List<InterruptedLane> takeLanes(RemotePeer sender, Set<QueryKey> wanted) {
        unclaimed.removeAll(wanted);
        List<InterruptedLane> lanes = new ArrayList<>();
        for (InterruptedTransfer each : Stream.of(take(bySender, sender.storeId()), take(parked, sender.storeId()))
                .filter(Objects::nonNull)
                .toList()) {
            InterruptedTransfer transfer =
                    each.passedTo(sender).withoutLanes(lane -> !Segment.areFlushed(lane.segments()));
            transfer.reusable().forEach(Segment::discard); // of an older session that has ended just now
            lanes.addAll(transfer.lanes());
        }
        List<InterruptedLane> early = lanes.stream().filter(this::isUnclaimed).toList();
        lanes.removeIf(this::isUnclaimed);
        if (!early.isEmpty()) {
            Timers.Timer expiry = timers.after(
                    SyncThreshold.INTERRUPTED_BACKFILL_MS.cap(PARKED_MS_MAX), () -> discard(parked, sender.storeId()));
            parked.put(
                    sender.storeId(),
                    new Kept(new InterruptedTransfer(sender.peerKey(), sender.grant(), early, List.of()), expiry));
        }
        return lanes;
    }

    private boolean isUnclaimed(InterruptedLane lane) {
        return !lane.isLive() && !lane.queries().isEmpty() && unclaimed.containsAll(lane.queries());
    }

    /** Returns whether a new session with the sender would resume a parked backfill of one of these queries. */
    boolean hasParked(StoreId sender, Set<QueryKey> wanted) {
        Kept kept = parked.get(sender);
        return kept != null
                && kept.transfer.lanes().stream().anyMatch(lane -> !Collections.disjoint(lane.queries(), wanted));
    }

    /** Returns whether all changes that are kept for the sender have reached the scratch storage. */
    boolean isFlushed(StoreId sender) {
        Kept kept = bySender.get(sender);
        return kept == null || kept.transfer.isFlushed();
    }

    /** Removes and returns the sender's transfer, which the caller resumes or discards; null if there is none. */
    @Nullable
    InterruptedTransfer take(StoreId sender) {
        return take(bySender, sender);
    }

    private static @Nullable InterruptedTransfer take(SortedMap<StoreId, Kept> from, StoreId sender) {
        Kept kept = from.remove(sender);
        if (kept == null) {
            return null;
        }
        kept.expiry.cancel();
        return kept.transfer;
    }

    /** Voids the checkpoints of all backfills. */
    void restartBackfills() {
        List.copyOf(parked.keySet()).forEach(sender -> discard(parked, sender));
        for (StoreId sender : List.copyOf(bySender.keySet())) {
            // A full heap must not leave a transfer here whose lanes are discarded.
            Kept kept = Objects.requireNonNull(bySender.remove(sender));
            bySender.put(sender, new Kept(kept.transfer.withoutLanes(lane -> !lane.isLive()), kept.expiry));
        }
    }

    void discard(StoreId sender) {
        discard(bySender, sender);
        discard(parked, sender);
    }

    private static void discard(SortedMap<StoreId, Kept> from, StoreId sender) {
        InterruptedTransfer transfer = take(from, sender);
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
        List.copyOf(parked.keySet()).forEach(this::discard);
    }
}
