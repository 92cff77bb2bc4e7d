package io.ibid.peer.runtime.folder;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.peer.engine.StoreEngine;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Disposable storage that is created at its first use. Most databases never stage more than fits in memory, and opening
 * a second store would double the time and memory of a start. Thread-safe.
 */
final class ScratchStorage implements Storage {

    private final Path directory;
    private final StoreEngine engine;
    private @Nullable Storage storage;
    private boolean closed;

    /** Creates the storage, and deletes any files that a killed process has left in the directory. */
    ScratchStorage(Path directory, StoreEngine engine) {
        this.engine = engine;
        this.directory = directory;
        FileTree.delete(directory);
    }

    private synchronized Storage storage() {
        if (closed) {
            throw new IllegalStateException("the scratch storage is closed");
        }
        Storage opened = storage;
        if (opened == null) {
            opened = engine.scratch(directory);
            storage = opened;
        }
        return opened;
    }

    @Override
    public Snapshot snapshot() {
        return storage().snapshot();
    }

    @Override
    public void write(Batch batch) {
        storage().write(batch);
    }

    @Override
    public void sync() {
        storage().sync();
    }

    @Override
    public synchronized long syncs() {
        return storage == null ? 0 : storage.syncs();
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (storage != null) {
            storage.close();
            storage = null;
            FileTree.discard(directory);
        }
    }
}
