package io.ibid.runtime.sync;

import io.ibid.core.database.Database;
import io.ibid.core.sync.status.SyncStatus;
import io.ibid.runtime.watch.Watched;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports when remote peers have stored local commits. Loop only. */
public final class Acknowledgements {
    private final SyncStatus status;

    /** Counts the events after which a watch must look again. All watches thus share one task for each event. */
    private final Watched<Long> revisions;

    private long revision;

    public Acknowledgements(Database database, Executor loop) {
        this.status = database.sync().status();
        this.revisions = new Watched<>(loop, () -> revision);
        database.whenDeliveryChanged(() -> {
            revision++;
            revisions.mayHaveChanged();
        });
    }

    /**
     * Passes {@link SyncStatus#hasArrived} to a listener before this method returns, and again whenever it may have
     * changed.
     *
     * @param peerKey null for any server
     */
    public Watched.Registration watch(long commit, @Nullable String peerKey, Consumer<Boolean> listener) {
        return revisions.watch(any -> listener.accept(status.hasArrived(commit, peerKey)));
    }
}
