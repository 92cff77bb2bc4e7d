package io.ibid.core.sync.context;

import io.ibid.core.env.Env;
import io.ibid.core.store.Writer;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.TombstoneTtl;
import io.ibid.core.sync.progress.BackfillCounts;
import io.ibid.core.sync.progress.Deliveries;
import io.ibid.core.sync.progress.MisdatedDocuments;
import io.ibid.core.sync.progress.PeerProgress;
import io.ibid.core.sync.progress.PeerRegistry;
import io.ibid.core.sync.progress.ProgressiveSync;
import io.ibid.core.sync.progress.StoreIdRenewal;
import io.ibid.core.sync.subscription.QueryCache;
import io.ibid.core.sync.subscription.RoutingFields;
import io.ibid.core.sync.subscription.ShortlistQuota;
import io.ibid.core.sync.subscription.Subscriptions;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The parts of a database that all its sessions share. A session hands them on: a class that needs a part by itself
 * takes it in its constructor. Loop only.
 *
 * @param snapshots see {@link #published}
 * @param writers see {@link #writer}
 * @param isApplying whether changes from a remote store are being committed, for a running or an ended session
 * @param onStatusChanged see {@link #refreshStatus}
 */
public record SyncHost(
        SyncConfig config,
        Env env,
        Supplier<Published> snapshots,
        Supplier<Writer> writers,
        Access access,
        Subscriptions subscriptions,
        RoutingFields routing,
        TombstoneTtl tombstones,
        PeerRegistry peers,
        MisdatedDocuments misdated,
        StoreIdRenewal storeIdRenewal,
        ProgressiveSync progressiveSync,
        BackfillCounts backfillCounts,
        Predicate<StoreId> isApplying,
        Deliveries deliveries,
        RecentChanges recentChanges,
        QueryCache queryCache,
        ShortlistQuota shortlists,
        ListingQueue listings,
        ScanTurns scanTurns,
        Runnable onStatusChanged) {

    /** Opens a snapshot of the newest durable state, which the caller closes. */
    public Published published() {
        return snapshots.get();
    }

    /** Returns the queue for the write lock. The simulator may have wrapped it. */
    public Writer writer() {
        return writers.get();
    }

    /** Returns the progress of an admitted remote peer. */
    public PeerProgress progress(RemotePeer remote) {
        return peers.get(remote);
    }

    /** Schedules a refresh of the status rows. */
    public void refreshStatus() {
        onStatusChanged.run();
    }

    /**
     * Shows the error as the remote peer's {@code last_error}, unless the peer was never admitted. Does not end a
     * session.
     */
    public void reportError(RemotePeer remote, String error) {
        PeerProgress known = peers.find(remote.peerKey());
        if (known != null) {
            known.setLastError(error);
        }
    }
}
