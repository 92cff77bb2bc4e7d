package io.ibid;

import io.ibid.core.sync.status.CommitOutcomes.Outcome;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.sdk.Stages;
import io.ibid.runtime.watch.Watched;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The pending waits for a commit to reach a remote peer, or for the subscribed documents to arrive here. Thread-safe. */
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
        return start(wait -> database.engine().deliveries().watchView(now -> now.of(commitId, peerKey), outcome -> {
            if (outcome instanceof Outcome.Arrived) {
                complete(wait);
            } else if (outcome instanceof Outcome.Failed failed && waiting.remove(wait)) {
                stages.callback(() -> wait.completeExceptionally(DittoException.of(failed.exception())));
            }
        }));
    }

    CompletableFuture<Void> whenSubscriptionsComplete() {
        return start(wait -> database.engine().watchCompletion(isComplete -> {
            if (isComplete) {
                complete(wait);
            }
        }));
    }

    /** @param watch starts the watch that ends the wait, on the loop */
    private CompletableFuture<Void> start(Function<CompletableFuture<Void>, Watched.Registration> watch) {
        CompletableFuture<Void> wait = new CompletableFuture<>();
        waiting.add(wait);
        if (isClosed) {
            close();
        } else {
            database.loop().execute(() -> cancelAtEnd(watch.apply(wait), wait));
        }
        return wait;
    }

    /** The application may also end the future, by a cancellation or a timeout. */
    @SuppressWarnings("FutureReturnValueIgnored") // the cleanup cannot fail
    private void cancelAtEnd(Watched.Registration watch, CompletableFuture<Void> wait) {
        wait.whenComplete((none, failure) -> {
            waiting.remove(wait);
            database.loop().execute(watch::cancel);
        });
    }

    @SuppressWarnings("NullAway") // Void has no other value
    private void complete(CompletableFuture<Void> wait) {
        if (waiting.remove(wait)) {
            stages.callback(() -> wait.complete(null));
        }
    }

    void close() {
        isClosed = true;
        for (CompletableFuture<Void> arrived : List.copyOf(waiting)) {
            waiting.remove(arrived);
            arrived.completeExceptionally(Closed.error(database.databaseId()));
        }
    }
}
