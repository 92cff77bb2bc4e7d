package io.ibid;

import io.ibid.core.sync.status.CommitOutcomes.Outcome;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.sdk.Stages;
import io.ibid.runtime.watch.Watched;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The pending waits for a commit to reach a remote peer. Thread-safe. */
@SuppressWarnings("CollectionUndefinedEquality") // the futures are compared by identity
final class Arrivals {
    private final OpenDatabase database;
    private final Stages stages;
    private final Set<CompletableFuture<Void>> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    Arrivals(OpenDatabase database, Stages stages) {
        this.database = database;
        this.stages = stages;
    }

    /** @param peerKey null for any server */
    CompletableFuture<Void> when(long commitId, @Nullable String peerKey) {
        CompletableFuture<Void> arrived = new CompletableFuture<>();
        waiting.add(arrived);
        if (isClosed) {
            close();
        } else {
            database.loop().execute(() -> watch(commitId, peerKey, arrived));
        }
        return arrived;
    }

    /** The application may also end the future, by a cancellation or a timeout. Loop only. */
    @SuppressWarnings({"NullAway", "FutureReturnValueIgnored"}) // Void has no other value, and the cleanup cannot fail
    private void watch(long commitId, @Nullable String peerKey, CompletableFuture<Void> arrived) {
        Watched.Registration watch = database.engine()
                .deliveries()
                .watchView(now -> now.of(commitId, peerKey), outcome -> {
                    if (outcome instanceof Outcome.Arrived && waiting.remove(arrived)) {
                        stages.callback(() -> arrived.complete(null));
                    } else if (outcome instanceof Outcome.Failed failed && waiting.remove(arrived)) {
                        stages.callback(() -> arrived.completeExceptionally(DittoException.of(failed.exception())));
                    }
                });
        arrived.whenComplete((none, failure) -> {
            waiting.remove(arrived);
            database.loop().execute(watch::cancel);
        });
    }

    void close() {
        isClosed = true;
        for (CompletableFuture<Void> arrived : List.copyOf(waiting)) {
            waiting.remove(arrived);
            arrived.completeExceptionally(Closed.error(database.databaseId()));
        }
    }
}
