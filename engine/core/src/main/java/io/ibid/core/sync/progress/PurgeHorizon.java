package io.ibid.core.sync.progress;

import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.setaside.SetAsideIndex;
import io.ibid.core.sync.setaside.SetAsideList;
import io.ibid.core.threshold.Ablation;
import java.util.List;

/**
 * Decides which tombstones may be purged without a remote peer missing the deletion. A store with a server keeps a
 * tombstone until a server has it, and every store keeps it until its open sessions have delivered it. Any thread.
 *
 * @param delivered the commit up to which all sessions had delivered everything when this was created
 * @param serverHas the commit up to which a server had everything then, or {@link #NO_SERVER}
 */
record PurgeHorizon(
        long delivered, long serverHas, List<SetAsideList> refusedByServers, SetAsideIndex setAside, SyncScopes scopes)
        implements Reaper.Guard {
    /** In place of a server's commit: this store has never connected to a server. */
    static final long NO_SERVER = Long.MAX_VALUE;

    @Override
    public boolean mayPurge(DocumentKey key, long commit) {
        boolean goesToServers = scopes.of(key.collection()).admits(true) || Ablation.ANCHORACK.isOn();
        boolean awaitsServer = serverHas != NO_SERVER && !(goesToServers && serverHas >= commit);
        return delivered >= commit
                && !setAside.isRefusedForClock(key)
                && refusedByServers.stream().noneMatch(list -> list.contains(key))
                && (!awaitsServer || Ablation.NOANCHOR.isOn());
    }
}
