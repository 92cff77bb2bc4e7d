package io.ibid.core.storage.cache;

import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.HeapFullException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A storage with a read cache for some of its tables. Writes and fsyncs go to the underlying storage, and snapshots
 * show exactly what its snapshots would. The rules for threads are those of {@link Storage}.
 */
public final class CachedStorage implements Storage {
    private final Storage storage;
    private final PageCache cache;

    /**
     * @param storage closed with this one
     * @param memory the cache's account; the pages of the last few outdated snapshots are not charged to it
     * @param tables the first bytes of the keys to cache
     */
    public CachedStorage(Storage storage, MemoryAccount memory, byte... tables) {
        this.storage = storage;
        this.cache = new PageCache(memory, new Tables(tables));
    }

    @Override
    public Snapshot snapshot() {
        long version = cache.state().version();
        Snapshot snapshot = storage.snapshot();
        boolean isKnown =
                version != PageCache.WRITING && version == cache.state().version();
        return isKnown ? new CachedSnapshot(snapshot, version, cache) : snapshot;
    }

    @Override
    public void write(Batch batch) {
        Pages after;
        try {
            after = cache.begin(batch);
        } catch (OutOfMemoryError e) {
            throw HeapFullException.of(e);
        }
        storage.write(batch);
        cache.end(after);
    }

    @Override
    public @Nullable BulkWrite startBulkWrite(long bytes) {
        BulkWrite bulk = storage.startBulkWrite(bytes);
        return bulk == null ? null : new CacheClearingWrite(bulk);
    }

    /** A bulk write has too many keys to track, so its commit drops all pages. */
    private final class CacheClearingWrite implements BulkWrite {
        private final BulkWrite bulk;

        CacheClearingWrite(BulkWrite bulk) {
            this.bulk = bulk;
        }

        @Override
        public boolean accepts(Batch.Operation operation) {
            return bulk.accepts(operation);
        }

        @Override
        public void add(Batch batch) {
            bulk.add(batch);
        }

        @Override
        public void flush() {
            bulk.flush();
        }

        @Override
        public void commit() {
            Pages after = cache.beginBulkWrite();
            bulk.commit();
            cache.end(after);
        }

        @Override
        public void close() {
            bulk.close();
        }
    }

    @Override
    public void deferMerges(boolean isDeferred) {
        storage.deferMerges(isDeferred);
    }

    @Override
    public void sync() {
        storage.sync();
    }

    @Override
    public void verifyFiles() {
        storage.verifyFiles();
    }

    @Override
    public void erase(List<byte[]> keyPrefixes) {
        storage.erase(keyPrefixes);
    }

    @Override
    public void verifyBlocks() {
        storage.verifyBlocks();
    }

    @Override
    public void watchDamage(Consumer<IbidException> listener) {
        storage.watchDamage(listener);
    }

    @Override
    public List<String> doubts() {
        return storage.doubts();
    }

    @Override
    public void dropCache() {
        cache.end(cache.beginBulkWrite());
    }

    @Override
    public long sizeBytes() {
        return storage.sizeBytes();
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
