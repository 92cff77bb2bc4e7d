package io.ibid.cluster.objects;

import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.cluster.objects.store.ObjectStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Where a cluster keeps its objects, and how often it writes checkpoints.
 *
 * @param opener opens the store; the caller closes it
 */
public record ObjectStoreSettings(Supplier<ObjectStore> opener, CheckpointSchedule checkpointSchedule) {
    public static ObjectStoreSettings folder(Path folder, Duration checkpointInterval) {
        return new ObjectStoreSettings(() -> new FolderStore(folder), CheckpointSchedule.every(checkpointInterval));
    }
}
