package io.ibid.core.sync;

import io.ibid.core.error.Ablation;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.store.record.DocumentKey;

/**
 * Which tombstones may be forgotten as far as partners are concerned: whoever has a server keeps them until the server has them, and nobody forgets
 * what a session that is under way has not delivered yet. As it was when it was made on the loop; any thread.
 *
 * @param delivered up to which commit of ours all partners with a session have everything
 * @param serverHas up to which commit a server has everything; the greatest number when there is no server
 */
record PurgeHorizon(long delivered, long serverHas, Degradations degradations, SyncScopes scopes, Ablation ablation)
        implements Reaper.Guard {
    @Override
    public boolean mayForget(DocumentKey key, long commit) {
        boolean isSent = scopes.of(key.collection()).admits(true) || ablation.has(Ablation.Switch.ANCHORACK);
        boolean isAnchored = serverHas == Long.MAX_VALUE || (isSent && serverHas >= commit);
        return delivered >= commit
                && !degradations.isAwaited(key)
                && (isAnchored || ablation.has(Ablation.Switch.NOANCHOR));
    }
}
