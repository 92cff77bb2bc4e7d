package io.ibid.runtime.sync;

import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.sync.status.SyncStatus;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reports which local commits the remote peers have stored. Any thread. */
public final class Acknowledgements {
    private final SyncStatus status;
    private final SystemCollection remotePeers;

    public Acknowledgements(SyncStatus status) {
        this.status = status;
        this.remotePeers = status.systemCollections().stream()
                .filter(collection -> collection.name().equals("sync_peers"))
                .findFirst()
                .orElseThrow();
    }

    public List<Value.Struct> remotePeers() {
        return remotePeers.rows();
    }

    /**
     * Returns whether a remote peer has a commit. A server's acknowledged commit id also advances past other users'
     * commits that the server has not received, so for a server the commit must be delivered too.
     *
     * @param peerKey null for any server
     */
    public boolean has(long commit, @Nullable String peerKey) {
        for (Value.Struct remote : remotePeers()) {
            boolean isServer = remote.get("role").equals(Value.of("server"));
            boolean isMeant = peerKey == null ? isServer : remote.get("_id").equals(Value.of(peerKey));
            if (isMeant
                    && remote.get("last_commit_acked") instanceof Value.Int(long acked)
                    && acked >= commit
                    && (!isServer || status.isDelivered(commit))) {
                return true;
            }
        }
        return false;
    }
}
