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
 * @param checkpointInterval the minimum time between two checkpoints of a database
 */
public record ObjectStoreSettings(Supplier<ObjectStore> opener, Duration checkpointInterval) {
    public static final Duration STANDARD_CHECKPOINT_INTERVAL = Duration.ofMinutes(10);

    public static ObjectStoreSettings folder(Path folder, Duration checkpointInterval) {
        return new ObjectStoreSettings(() -> new FolderStore(folder), checkpointInterval);
    }
}
