package io.ibid;

import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.sdk.Watches;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The pending waits for a commit to reach a remote peer. Thread-safe. */
final class Arrivals {
    private static final long POLL_MS = 50;

    private final OpenDatabase database;
    private final Watches watches;
    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>();

    Arrivals(OpenDatabase database, Watches watches) {
        this.database = database;
        this.watches = watches;
    }

    /** @param peerKey null for any server */
    @SuppressWarnings("NullAway") // Void has no other value
    CompletableFuture<Void> when(long commitId, @Nullable String peerKey) {
        CompletableFuture<Void> arrived = new CompletableFuture<>();
        if (database.isClosed()) {
            arrived.completeExceptionally(Closed.error(database.databaseId()));
            return arrived;
        }
        long id = ids.incrementAndGet();
        waiting.put(id, arrived);
        // The caller may have cancelled the future, which the next poll notices. The first poll may finish before the
        // handle is stored.
        AtomicReference<Watches.@Nullable Handle> watch = new AtomicReference<>();
        watch.set(watches.watch(
                POLL_MS, () -> arrived.isDone() || database.sync().hasArrived(commitId, peerKey), isOver -> {
                    if (isOver) {
                        arrived.complete(null);
                        unregister(id, watch.get());
                    }
                }));
        if (arrived.isDone()) {
            unregister(id, watch.get());
        }
        return arrived;
    }

    private void unregister(long id, Watches.@Nullable Handle watch) {
        waiting.remove(id);
        if (watch != null) {
            watch.cancel();
        }
    }

    void close() {
        waiting.values().forEach(arrived -> arrived.completeExceptionally(Closed.error(database.databaseId())));
    }
}
