package io.ibid.core.sync;

import io.ibid.core.env.Logs;
import io.ibid.core.store.Commit;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Keeps a server's index of tombstones close to the head, off the loop. A lookup would update that index too, but the
 * device that comes first would then wait for the deletions of all tenants. Loop only.
 */
final class TombstoneIndexer {

    private static final Logger log = Logs.of(TombstoneIndexer.class);

    private final SyncHost host;

    /** The collections that have changed since the last update began, and that have an index on a field of the id. */
    private final SortedSet<String> changed = new TreeSet<>();

    private long changes;
    private boolean isUpdating;

    TombstoneIndexer(SyncHost host) {
        this.host = host;
    }

    void onCommit(Commit commit) {
        if (host.access().isDevice() || host.peers().all().isEmpty()) {
            return;
        }
        List<String> indexed = commit.collections().stream()
                .filter(collection ->
                        !IdLookup.indexedFields(commit.after(), collection).isEmpty())
                .toList();
        if (!indexed.isEmpty()) {
            changed.addAll(indexed);
            changes += commit.touchedUpTo(SyncThreshold.CHANGE_SCAN_ENTRIES.intValue());
            updateIfDue();
        }
    }

    private void updateIfDue() {
        if (isUpdating || !SyncThreshold.CHANGE_SCAN_ENTRIES.isReachedBy(changes)) {
            return;
        }
        List<String> collections = List.copyOf(changed);
        changed.clear();
        changes = 0;
        Runnable update = () -> {
            try (Published snapshot = host.published()) {
                collections.forEach(collection -> IdLookup.indexTombstones(snapshot, collection));
            }
        };
        host.env().offload().run(update, failure -> {
            isUpdating = false;
            if (failure instanceof AssertionError violation) {
                throw violation;
            }
            if (failure != null) {
                log.debug("Cannot index the tombstones of {}; the next lookup reports the cause", collections, failure);
            }
            updateIfDue();
        });
        isUpdating = true;
    }
}
