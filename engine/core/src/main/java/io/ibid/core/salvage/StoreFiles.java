package io.ibid.core.salvage;

import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.StoreCipher;

/** The files of a device's store, as a platform keeps them. {@link SortedFiles} is the usual kind. */
public interface StoreFiles {
    /**
     * Returns the folder of the store's files, in which a salvage also keeps its own. Called again after each salvage.
     */
    Folder folder();

    StoreCipher cipher();

    /**
     * Opens the storage, or creates it. Called again after each salvage, when the former storage is closed.
     *
     * @throws io.ibid.core.error.IbidException {@code store/corrupt} if a file is damaged or missing
     */
    Storage open();

    /**
     * Makes the closed storage readable, and reports to {@link StoreSalvage#damage}. In one atomic step with that, it
     * either writes {@link StoreSalvage#mark} or has run {@link StoreSalvage#finish}.
     */
    void repair(StoreSalvage salvage);
}
