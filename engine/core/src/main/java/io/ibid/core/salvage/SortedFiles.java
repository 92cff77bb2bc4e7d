package io.ibid.core.salvage;

import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.sorted.SortedSalvage;
import io.ibid.core.storage.sorted.SortedStorage;
import io.ibid.core.storage.sorted.StoreOptions;
import io.ibid.core.store.image.Metadata;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A store of sorted files, which is repaired in place.
 *
 * @param options is called for each opening and each repair
 * @param onOpened receives each storage that is opened
 */
public record SortedFiles(
        Folder folder, StoreCipher cipher, Supplier<StoreOptions> options, Consumer<SortedStorage> onOpened)
        implements StoreFiles {

    @Override
    public Storage open() {
        SortedStorage storage = SortedStorage.open(folder, options.get());
        onOpened.accept(storage);
        return storage;
    }

    @Override
    public void repair(StoreSalvage salvage) {
        SortedSalvage.repair(folder, options.get(), salvage.damage(), Metadata::commitOf, salvage::mark);
    }
}
