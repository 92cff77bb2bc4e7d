package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.salvage.SalvagingStorage;
import io.ibid.core.salvage.StoreFiles;
import io.ibid.core.salvage.StoreSalvage;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.KeptFiles;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.peer.disk.DiskFolder;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.engine.StoreEngine;
import io.ibid.peer.runtime.thread.SecureRandomness;
import io.ibid.peer.runtime.thread.SystemClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Opens the store of a device's locked folder so that it salvages itself. */
final class DeviceStore {
    private static final int SPARE_BYTES = 1 << 20;

    private DeviceStore() {}

    static StoreSalvage.Surroundings surroundings(StoreIdentity identity, Blobs blobs) {
        return new StoreSalvage.Surroundings(identity, blobs, new SystemClock(), new SecureRandomness());
    }

    static SalvagingStorage open(
            Path folder, StoreEngine engine, Profile profile, StoreIdentity identity, Blobs blobs) {
        Path store = folder.resolve(DatabaseDirectory.STORE);
        List<String> knownDamage = List.of();
        try {
            Salvage.undoIfInterrupted(folder);
            DatabaseDirectory.requireStore(folder, engine);
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot open the store " + store + ": " + e, e);
        } catch (IbidException missing) {
            if (missing.code() != ErrorCode.STORE_CORRUPT) {
                throw missing;
            }
            knownDamage = List.of("the directory " + DatabaseDirectory.STORE + " or its manifest is missing");
            FileTree.create(store);
        }
        StoreFiles inPlace = engine.repairedInPlace(store, profile);
        StoreFiles files = inPlace != null ? inPlace : new ReplacedFiles(folder, store, engine, profile);
        return SalvagingStorage.open(files, surroundings(identity, blobs), knownDamage);
    }

    /** A store whose salvage builds a new one, which then replaces it. Such a store is not encrypted. */
    private record ReplacedFiles(Path database, Path store, StoreEngine engine, Profile profile) implements StoreFiles {
        @Override
        public Folder folder() {
            return new DiskFolder(store);
        }

        @Override
        public StoreCipher cipher() {
            return StoreCipher.NONE;
        }

        @Override
        public Storage open() {
            return engine.open(store, profile);
        }

        /**
         * Checks that the disk has space for the copy and for its final compaction. An attempt that cannot fit would
         * only fill the disk for all programs.
         */
        private void requireSpace() throws IOException {
            long neededBytes = SPARE_BYTES;
            for (String name : folder().names()) {
                neededBytes += KeptFiles.isKept(name)
                        ? 0
                        : 2 * store.resolve(name).toFile().length();
            }
            if (folder().freeBytes() < neededBytes) {
                throw new IOException("the disk is full: the salvage needs " + neededBytes + " free bytes");
            }
        }

        @Override
        public void repair(StoreSalvage salvage) {
            try (FolderUpdate update = new FolderUpdate(database)) {
                requireSpace();
                Path staged = update.stage(DatabaseDirectory.STORE);
                engine.salvage(store, staged, salvage);
                for (String file : salvage.damage().files()) {
                    KeptFiles.keep(folder(), file, new DiskFolder(staged));
                }
                update.commit(StoreKind.of(database));
            } catch (IOException e) {
                throw new IbidException(
                        ErrorCode.STORE_BACKEND, "cannot salvage the store " + store + ": " + e.getMessage(), e);
            }
        }
    }
}
