package io.ibid.cluster.replica;

import static io.ibid.core.threshold.StoreThreshold.LOG_TIMEOUT_MS;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.DivergenceException;
import io.ibid.core.replication.Replication;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.peer.runtime.thread.SecureRandomness;
import io.ibid.peer.runtime.thread.SystemClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
        SystemClock clock = new SystemClock();
        Replication protocol = new Replication("", log, clock, new SecureRandomness());
        long next = protocol.attach(store, bounds.start(), bounds.end());
        log.seek(next);
        long progressAtMs = clock.monotonicMs();
        while (next < bounds.end()) {
            for (ReplicationLog.Entry entry : poll()) {
                protocol.read(entry.offset(), entry.bytes());
                next = entry.offset() + 1;
                progressAtMs = clock.monotonicMs();
            }
            if (next < bounds.end() && LOG_TIMEOUT_MS.isReachedBy(clock.monotonicMs() - progressAtMs)) {
                throw new IbidException(
                        ErrorCode.CLUSTER_UNAVAILABLE, "the log " + log.name() + " does not deliver offset " + next);
            }
            store.write(protocol.takeWrites());
        }
    }

    private List<ReplicationLog.Entry> poll() {
        try {
            return log.poll(Duration.ofMillis(Monitor.TICK_MS));
        } catch (ReplicationLog.OutOfRangeException e) {
            throw new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE, "cannot read " + log.name() + ": " + e.getMessage(), e);
        }
    }
}
