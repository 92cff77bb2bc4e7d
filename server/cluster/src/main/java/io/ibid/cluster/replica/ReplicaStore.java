package io.ibid.cluster.replica;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.LogPosition;
import io.ibid.core.replication.TermHistory;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.image.BlobTable;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.engine.StoreEngine;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.runtime.encryption.DataCipher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The locked folder of a replica and the store in it, which stay open from term to term. One thread writes, replaces
 * and closes the store; any thread may take snapshots.
 */
final class ReplicaStore implements AutoCloseable {
    /** This folder is disposable, and is emptied whenever a database opens. */
    static final String STAGING = "ditto_replication";

    private final Path folder;
    private final Profile profile;
    private final DatabaseDirectory.Lock lock;
    private final StoreEngine engine;
    private final DataCipher cipher;
    /** The store, or null while it is being replaced and after closing. */
    private @Nullable Storage storage;

    /**
     * Locks the folder and opens its store.
     *
     * @throws IbidException if the folder is locked or damaged, or its store has writes that did not come from a log
     */
    ReplicaStore(DatabaseOptions options) {
        this.folder = Objects.requireNonNull(options.directory(), "a replica needs a folder")
                .toAbsolutePath()
                .normalize();
        this.profile = options.profile();
        this.lock = DatabaseDirectory.lock(options);
        try {
            engine = DatabaseDirectory.engine(options);
            cipher = DatabaseDirectory.cipherOf(options);
            storage = engine.open(storeFolder(), profile);
            requireReplica(storage);
            discardStaging();
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    DataCipher cipher() {
        return cipher;
    }

    /** A killed leader leaves folders with copies of data, which no erasure would reach while this server follows. */
    private void discardStaging() {
        File[] left = folder.resolve(STAGING).toFile().listFiles(File::isDirectory);
        if (left != null) {
            Stream.of(left).map(File::toPath).forEach(FileTree::discard);
        }
    }

    private void requireReplica(Storage opened) {
        try (Snapshot snapshot = opened.snapshot();
                Cursor everything = snapshot.scan(new byte[0], null, false)) {
            if (everything.next() && !LogPosition.isReplica(snapshot)) {
                throw new IbidException(
                        ErrorCode.VALIDATION,
                        "the store in " + folder + " was written outside the cluster, and is left as it is; move the"
                                + " folder away to let this server copy the database from the cluster");
            }
        }
    }

    Path folder() {
        return folder;
    }

    private Path storeFolder() {
        return folder.resolve("ditto_store");
    }

    synchronized Storage storage() {
        return Objects.requireNonNull(storage, "the store is closed");
    }

    LogPosition position() {
        try (Snapshot snapshot = storage().snapshot()) {
            return LogPosition.of(snapshot);
        }
    }

    synchronized long sizeBytes() {
        return storage == null ? 0 : storage.sizeBytes();
    }

    synchronized void eraseRemovedBlobs() {
        if (storage != null) {
            new BlobTable(storage).eraseRemovedBlobs();
        }
    }

    /** Returns a snapshot, or null if there is no store. The snapshot is closed by force if the store closes first. */
    synchronized @Nullable Snapshot snapshot() {
        return storage == null ? null : storage.snapshot();
    }

    /**
     * Replaces the store with a checkpoint. The old store stays until the new one is complete, and a crash leaves the
     * old store, the new store or none. No database may be open on the store.
     *
     * @throws IbidException as {@link ReplicaObjects.StoredCheckpoint#readInto}
     * @throws DivergenceException if the store has writes that the checkpoint lacks
     */
    void replaceBy(ReplicaObjects.StoredCheckpoint checkpoint) {
        Path staging = folder.resolve(STAGING);
        Path loaded = staging.resolve("loaded");
        FileTree.delete(staging);
        try {
            try (Storage loading = engine.open(loaded, profile)) {
                checkpoint.readInto(loading);
                requireSuccessor(loading, checkpoint.offset());
                loading.sync();
            }
            swap(loaded, staging.resolve("replaced"));
        } finally {
            FileTree.discard(staging);
        }
    }

    private void requireSuccessor(Storage loaded, long offset) {
        try (Snapshot snapshot = loaded.snapshot();
                Snapshot current = storage().snapshot()) {
            if (!LogPosition.isReplica(snapshot) || LogPosition.of(snapshot).offset() != offset) {
                throw new IbidException(ErrorCode.STORE_CORRUPT, "it holds no replica at offset " + offset);
            }
            TermHistory.requireContinues(snapshot, current);
        }
    }

    private void swap(Path loaded, Path replaced) {
        closeStorage();
        try {
            DurableFile.move(storeFolder(), replaced);
            DurableFile.move(loaded, storeFolder());
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot replace the store in " + folder + ": " + e, e);
        } finally {
            Storage reopened = engine.open(storeFolder(), profile);
            synchronized (this) {
                storage = reopened;
            }
        }
    }

    private void closeStorage() {
        Storage closing;
        synchronized (this) {
            closing = storage;
            storage = null;
        }
        if (closing != null) {
            closing.closeSnapshots();
            closing.close();
        }
    }

    @Override
    public void close() {
        try (lock) {
            closeStorage();
        }
    }
}
