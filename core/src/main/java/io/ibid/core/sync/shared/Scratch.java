package io.ibid.core.sync.shared;

import io.ibid.core.env.Offload;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Storage;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes what does not fit into memory to the scratch storage, one batch after the other and off the loop. Nothing here needs to
 * survive a restart, so nothing is synced. Loop only, except {@link #storage}, of which any thread may read a snapshot.
 */
public final class Scratch {
    private final Storage storage;
    private final Offload offload;
    private final long linkBytesMax;
    private final MemoryAccount memory;
    private final StagingQuota quota;
    private final Queue<Writing> queue = new ArrayDeque<>();
    private boolean busy;
    private long areas;

    private record Writing(Batch batch, Consumer<@Nullable Throwable> done) {}

    public Scratch(Storage storage, Offload offload, SyncConfig config, MemoryAccount memory) {
        this.linkBytesMax = config.stagedBytesInMemoryMax();
        this.memory = memory;
        this.quota = new StagingQuota(config.stagingBytesMax());
        this.storage = storage;
        this.offload = offload;
    }

    public Storage storage() {
        return storage;
    }

    /** What one more link may stage in memory. */
    public StagingRoom newRoom() {
        return new StagingRoom(linkBytesMax, memory);
    }

    /** What all links may stage at all. */
    public StagingQuota quota() {
        return quota;
    }

    /** A number that no other stage of this process has. */
    public long newArea() {
        areas++;
        return areas;
    }

    /** Writes the batch after those before it; {@code done} is called on the loop with null or the failure. */
    public void write(Batch batch, Consumer<@Nullable Throwable> done) {
        queue.add(new Writing(batch, done));
        next();
    }

    private void next() {
        Writing writing = busy ? null : queue.poll();
        if (writing != null) {
            busy = true;
            offload.run(() -> storage.write(writing.batch()), failure -> {
                busy = false;
                writing.done().accept(failure);
                next();
            });
        }
    }
}
