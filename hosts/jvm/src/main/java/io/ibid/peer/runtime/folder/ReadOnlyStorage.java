package io.ibid.peer.runtime.folder;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import java.util.function.Supplier;

/** A storage that rejects every write. */
record ReadOnlyStorage(Storage storage, Supplier<IbidException> refusal) implements Storage {
    @Override
    public Snapshot snapshot() {
        return storage.snapshot();
    }

    @Override
    public void write(Batch batch) {
        throw refusal.get();
    }

    @Override
    public void sync() {
        storage.sync();
    }

    @Override
    public void verifyBlocks() {
        storage.verifyBlocks();
    }

    @Override
    public long syncs() {
        return storage.syncs();
    }

    @Override
    public void closeSnapshots() {
        storage.closeSnapshots();
    }

    @Override
    public void close() {
        storage.close();
    }
}
