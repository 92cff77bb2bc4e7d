package io.ibid.server.auth;

import io.ibid.peer.runtime.OpenDatabase;
import java.util.concurrent.CompletableFuture;

/** Holds a database's write lock until it is closed, as a slow statement would. */
final class HeldWriteLock implements AutoCloseable {
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    HeldWriteLock(OpenDatabase database) {
        CompletableFuture<Boolean> held = new CompletableFuture<>();
        Thread.ofPlatform()
                .start(() -> database.transaction(scope -> {
                    held.complete(true);
                    return released.join();
                }));
        held.join();
    }

    @Override
    public void close() {
        released.complete(true);
    }
}
