package io.ibid.web.disk;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.sorted.SortedStorage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Disposable storage in a volume, which is created at its first use. Staged changes must not use the reserve. A
 * transaction may spill into the reserve, because it may be an eviction. Transactions therefore have a second storage,
 * which is deleted as a whole, since removing its keys would need more space.
 */
final class VolumeScratch implements Storage {
    private final VolumeSpace space;
    private final VolumeFolder folder;
    private final Function<Folder, SortedStorage> create;

    /** The second storage, for transactions. This field is null in that storage itself. */
    private final @Nullable VolumeScratch spill;

    private @Nullable SortedStorage storage;

    /** Deletes the scratch files that a killed process has left. */
    VolumeScratch(VolumeSpace space, Function<Folder, SortedStorage> create) {
        this(space, "scratch/", create, new VolumeScratch(space, "spill/", create, null));
    }

    private VolumeScratch(
            VolumeSpace space, String prefix, Function<Folder, SortedStorage> create, @Nullable VolumeScratch spill) {
        this.space = space;
        this.folder = new VolumeFolder(space.volume, prefix);
        this.create = create;
        this.spill = spill;
        folder.clear();
    }

    private SortedStorage storage() {
        if (storage == null) {
            storage = create.apply(folder);
        }
        return storage;
    }

    @Override
    public Snapshot snapshot() {
        return storage().snapshot();
    }

    @Override
    public void write(Batch batch) {
        boolean stages =
                spill != null && batch.operations().stream().anyMatch(operation -> operation instanceof Batch.Put);
        if (stages && !space.fits(batch.bytes())) {
            throw Failures.of("stage received changes", space.volume.path, Failures.full());
        }
        storage().write(batch);
    }

    @Override
    public void sync() {
        storage().sync();
    }

    @Override
    public long syncs() {
        return 0;
    }

    @Override
    public Storage forSpill() {
        return spill == null ? this : spill;
    }

    @Override
    public boolean tryClear() {
        if (spill != null || (storage != null && storage.hasSnapshots())) {
            return false;
        }
        close();
        return true;
    }

    @Override
    public void close() {
        try (spill) {
            if (storage != null) {
                storage.close();
                storage = null;
                folder.clear();
            }
        }
    }
}
