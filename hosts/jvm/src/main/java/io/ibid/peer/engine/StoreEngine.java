package io.ibid.peer.engine;

import io.ibid.core.error.IbidException;
import io.ibid.core.salvage.StoreFiles;
import io.ibid.core.salvage.StoreSalvage;
import io.ibid.core.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Keeps a {@link Storage} in a directory. Thread-safe. */
public interface StoreEngine {
    /**
     * Opens the durable storage in the directory, and creates both if they are absent.
     *
     * @throws IbidException {@code store/corrupt} when a file is damaged, {@code store/backend} when the directory
     *     cannot be used
     */
    Storage open(Path directory, Profile profile);

    /** @throws IbidException {@code store/corrupt} if {@link #open} would create a new storage in the directory */
    void requireExists(Path directory);

    /** Creates a storage for data that no later process reads. The caller deletes the directory. */
    Storage scratch(Path directory);

    /**
     * Creates a store with what can be read of a damaged one, and finishes the salvage on it. Drops nothing from the
     * damaged files.
     *
     * @param target absent or empty
     */
    void salvage(Path damaged, Path target, StoreSalvage salvage) throws IOException;

    /** The store as a device keeps it, if this engine can repair it in place; else null. */
    default @Nullable StoreFiles repairedInPlace(Path directory, Profile profile) {
        return null;
    }
}
