package io.ibid.cluster.objects;

import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.cluster.objects.store.ObjectStore;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** A folder on a mount that can hang. A hanging call ignores interrupts. */
final class HangingStore implements ObjectStore {
    final AtomicInteger hungCalls = new AtomicInteger();

    private final FolderStore folder;
    private volatile CompletableFuture<Void> mounted = CompletableFuture.completedFuture(null);

    HangingStore(Path root) {
        this.folder = new FolderStore(root);
    }

    void hang() {
        mounted = new CompletableFuture<>();
    }

    void resume() {
        mounted.complete(null);
    }

    private FolderStore folder() {
        CompletableFuture<Void> gate = mounted;
        if (!gate.isDone()) {
            hungCalls.incrementAndGet();
        }
        gate.join();
        return folder;
    }

    @Override
    public void put(String key, byte[] content) {
        folder().put(key, content);
    }

    @Override
    public byte[] get(String key) {
        return folder().get(key);
    }

    @Override
    public Page list(String prefix, String after, String position) {
        return folder().list(prefix, after, position);
    }

    @Override
    public void delete(String key) {
        folder().delete(key);
    }

    @Override
    public String location() {
        return folder.location();
    }

    @Override
    public void close() {
        resume();
    }
}
