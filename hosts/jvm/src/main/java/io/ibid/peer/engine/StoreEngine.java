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
     * Creates a store with the readable data of a damaged one, and finishes the salvage on it. Leaves the damaged files
     * whole.
     *
     * @param target a directory that is absent or empty
     */
    void salvage(Path damaged, Path target, StoreSalvage salvage) throws IOException;

    /**
     * Returns the files of a store that this engine can repair in place, as a device needs; null if the engine cannot
     * do that.
     */
    default @Nullable StoreFiles repairedInPlace(Path directory, Profile profile) {
        return null;
    }
}
