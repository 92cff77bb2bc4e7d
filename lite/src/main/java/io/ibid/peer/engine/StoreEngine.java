package io.ibid.peer.engine;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.ToLongBiFunction;

/** Keeps a {@link Storage} in a directory. Thread-safe. */
public interface StoreEngine {
    /**
     * Opens the durable storage in the directory, and creates both if they are absent.
     *
     * @throws IbidException {@code store/corrupt} when a file is damaged, {@code store/backend} when the directory cannot be used
     */
    Storage open(Path directory, Profile profile);

    /** @throws IbidException {@code store/corrupt} if {@link #open} would create a new storage in the directory */
    void requireExists(Path directory);

    /** Creates a storage for data that no later process reads. The caller deletes the directory. */
    Storage scratch(Path directory);

    /**
     * Copies what can be read of a damaged storage, and leaves its files as they are.
     *
     * @param target empty
     * @param version of a key and its value, a number that is greater for newer values
     * @param report takes a sentence for each loss
     * @return whether the target holds a state that the storage once had. If not, entries may be missing or outdated anywhere
     */
    boolean salvage(Path directory, Storage target, ToLongBiFunction<byte[], byte[]> version, Consumer<String> report)
            throws IOException;
}
