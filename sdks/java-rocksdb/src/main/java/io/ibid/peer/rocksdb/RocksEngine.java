package io.ibid.peer.rocksdb;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.salvage.StoreSalvage;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.Damage;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.engine.StoreEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The RocksDB storage engine, which ibid-peer adds to ibid-lite. {@code StoreKind} loads this class by its name, which
 * works in a merged jar without service files. It is also declared as a service, so that the module system resolves it
 * and tools that shrink jars keep it.
 */
public final class RocksEngine implements StoreEngine {
    @Override
    public Storage open(Path directory, Profile profile) {
        return new RocksStorage(directory, profile);
    }

    @Override
    public void requireExists(Path directory) {
        if (!Files.exists(directory.resolve("CURRENT"))) {
            throw new IbidException(
                    ErrorCode.STORE_CORRUPT,
                    "the store " + directory + " or its file CURRENT is missing" + Damage.remedy(directory));
        }
    }

    @Override
    public Storage scratch(Path directory) {
        return RocksStorage.scratch(directory);
    }

    @Override
    public void salvage(Path damaged, Path target, StoreSalvage salvage) throws IOException {
        try (RocksStorage storage = new RocksStorage(target, Profile.SMALL)) {
            new StorageSalvage(damaged, storage, salvage.damage()).run(target.resolve("trial.tmp"));
            salvage.finish(storage);
            storage.compactAll();
        }
    }
}
