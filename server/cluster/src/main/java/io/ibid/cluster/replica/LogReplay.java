package io.ibid.cluster.replica;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.DivergenceException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Builds the state of a log in a temporary store, from a checkpoint that belongs to the log's present history. Confined
 * to one thread.
 */
public final class LogReplay {
    private static final Logger LOG = Logs.of(LogReplay.class);

    private final DatabaseOptions options;
    private final ReplicationLog log;
    private final ReplicationLog.Bounds bounds;
    private final Path staging;

    private LogReplay(DatabaseOptions options, ReplicationLog log) {
        this.options = options;
        this.log = log;
        this.bounds = new ReplicationLog.Bounds(log.bounds().start(), log.confirmEnd());
        this.staging = Objects.requireNonNull(options.directory())
                .resolve(ReplicaStore.STAGING)
                .resolve("replayed");
    }

    /**
     * Passes the state at the end of the log to a task.
     *
     * @param options the options of a replica that has diverged, and therefore does not use its staging folder
     * @throws DivergenceException if the topic is gone, or no checkpoint fits the rest of the log
     */
    public static void run(
            DatabaseOptions options, ReplicationLog log, ReplicaObjects objects, Consumer<Snapshot> task) {
        LogReplay replay = new LogReplay(options, log);
        long start = replay.bounds.start();
        for (ReplicaObjects.StoredCheckpoint checkpoint : objects.checkpoints()) {
            boolean isWithinLog = checkpoint.offset() > start && checkpoint.offset() <= replay.bounds.end();
            if (isWithinLog && replay.tryFrom(checkpoint::readInto, task)) {
                return;
            }
        }
        if (start > 0 || !replay.tryFrom(empty -> {}, task)) {
            throw new DivergenceException(
                    "the log begins at offset " + start + ", and no checkpoint belongs to its history");
        }
    }

    private boolean tryFrom(Consumer<Storage> load, Consumer<Snapshot> task) {
        FileTree.delete(staging);
        try (Storage store = DatabaseDirectory.engine(options).open(staging, options.profile())) {
            try {
                load.accept(store);
                readToEnd(store);
            } catch (IbidException e) {
                if (e.code() != ErrorCode.STORE_CORRUPT) {
                    throw e;
                }
                LOG.warn("Skipping a checkpoint of {}: {}", options.databaseId(), e.getMessage());
                return false;
            }
            try (Snapshot snapshot = store.snapshot()) {
                task.accept(snapshot);
            }
            return true;
        } finally {
            FileTree.discard(staging);
        }
    }

    private void readToEnd(Storage store) {
        LogRange rest = new LogRange(log, store, bounds);
        while (rest.hasNext()) {
            store.write(rest.next());
        }
    }
}
