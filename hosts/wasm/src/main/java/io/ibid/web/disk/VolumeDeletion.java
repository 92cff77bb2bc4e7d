package io.ibid.web.disk;

import io.ibid.core.database.DeletionGuard;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryBudget;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.sorted.SortedStorage;
import io.ibid.core.storage.sorted.StoreOptions;
import io.ibid.runtime.EngineHost;
import io.ibid.web.engine.Loop;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The first step of deleting a database. The host then removes the files one by one, and a crash between them leaves an
 * empty database.
 */
public final class VolumeDeletion {
    private static final Logger LOG = Logs.of(VolumeDeletion.class);

    private VolumeDeletion() {}

    /** Fails as {@link DeletionGuard} decides. The key lets the guard read an encrypted store. */
    public static void requireDelivered(
            HostFiles files, HostCrypto crypto, String databaseId, byte @Nullable [] key, Loop loop) {
        DeletionGuard.requireDelivered(() -> openStore(files, crypto, databaseId, key, loop), loop, files.path());
    }

    private static Storage openStore(
            HostFiles files, HostCrypto crypto, String databaseId, byte @Nullable [] key, Loop loop) {
        try {
            Volume volume = new Volume(files, () -> {});
            if (!volume.damage().isEmpty() || volume.names(VolumeStore.PREFIX).isEmpty()) {
                throw new IbidException(ErrorCode.STORE_CORRUPT, "its store is damaged or missing");
            }
            FolderKeys keys = new FolderKeys(volume, crypto, databaseId, FolderKeys.isEncrypted(volume) ? key : null);
            MemoryAccount memory = new MemoryBudget(EngineHost.ASSUMED_HEAP_BYTES).newStoreAccount();
            return SortedStorage.open(
                    new VolumeFolder(volume, VolumeStore.PREFIX),
                    new StoreOptions(
                            keys.cipher.forStore(), loop::after, DatabaseFolder.MEMTABLE_BYTES, memory, LOG::warn));
        } catch (IOException e) {
            throw Failures.atOpening(files.path(), e);
        }
    }

    /**
     * Empties the volume in one commit, which needs no key and no free space. Files that cannot be read or written stay
     * as they are.
     *
     * @throws IbidException {@code store/backend} if they hold another database
     */
    public static void erase(HostFiles files, String databaseId) {
        try {
            Volume volume = new Volume(files, () -> {});
            FolderKeys.requireId(volume, databaseId);
            volume.names("").forEach(volume::delete);
            volume.commit();
        } catch (IOException | IbidException e) {
            if (e instanceof IbidException known && known.code() == ErrorCode.STORE_BACKEND) {
                throw known;
            }
            LOG.debug("The files in {} are removed without being emptied first: {}", files.path(), e.getMessage());
        }
    }
}
