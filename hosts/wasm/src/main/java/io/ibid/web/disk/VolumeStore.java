package io.ibid.web.disk;

import io.ibid.core.env.Logs;
import io.ibid.core.salvage.SalvagingStorage;
import io.ibid.core.salvage.StoreFiles;
import io.ibid.core.salvage.StoreSalvage;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.KeptFiles;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.sorted.SortedSalvage;
import io.ibid.core.storage.sorted.SortedStorage;
import io.ibid.core.storage.sorted.StoreOptions;
import io.ibid.core.store.image.Metadata;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The sorted files of a volume. They are salvaged if they are damaged. They are also salvaged if the volume is damaged,
 * because they may then look whole although they are not.
 */
final class VolumeStore implements StoreFiles {
    private static final Logger LOG = Logs.of(VolumeStore.class);
    static final String PREFIX = "store/";

    final SalvagingStorage salvaging;
    private final VolumeFolder folder;
    private final StoreCipher cipher;
    private final Supplier<StoreOptions> options;

    /** The open storage, which each salvage replaces. */
    private @Nullable SortedStorage sorted;

    VolumeStore(
            Volume volume, StoreCipher cipher, Supplier<StoreOptions> options, StoreSalvage.Surroundings surroundings) {
        this.cipher = cipher;
        this.options = options;
        folder = new VolumeFolder(volume, PREFIX);
        try {
            keepOrphans(volume);
            salvaging = SalvagingStorage.open(this, surroundings, volume.damage());
            volume.clearDamage();
            volume.commit();
        } catch (IOException e) {
            throw Failures.atOpening(volume.path, e);
        }
    }

    @Override
    public VolumeFolder folder() {
        return folder;
    }

    @Override
    public StoreCipher cipher() {
        return cipher;
    }

    @Override
    public Storage open() {
        sorted = SortedStorage.open(folder, options.get());
        return sorted;
    }

    @Override
    public void repair(StoreSalvage salvage) {
        SortedSalvage.repair(folder, options.get(), salvage.damage(), Metadata::commitOf, salvage::mark);
    }

    private void keepOrphans(Volume volume) throws IOException {
        if (volume.length(Volume.ORPHANS) >= 0) {
            KeptFiles.keep(new VolumeFolder(volume, ""), Volume.ORPHANS, folder);
            volume.delete(Volume.ORPHANS);
        }
    }

    /** Runs an action on the storage, except during a salvage and after one that has left the store unusable. */
    void ifOpen(Consumer<SortedStorage> action) {
        if (sorted != null && salvaging.isOpen()) {
            action.accept(sorted);
        }
    }

    /** Frees space on a full disk, which includes deleting the kept copies of damaged files. */
    void reclaimSpace() {
        try {
            KeptFiles.delete(folder);
        } catch (IOException e) {
            LOG.warn("Deleting the damaged files that {} has kept failed: {}", folder, e.getMessage());
        }
        ifOpen(SortedStorage::reclaimSpace);
    }
}
