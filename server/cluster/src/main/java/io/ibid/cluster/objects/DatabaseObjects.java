package io.ibid.cluster.objects;

import io.ibid.cluster.replica.ConfirmedSnapshot;
import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaObjects;
import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileBlobs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The checkpoints and attachments of one database, for its replica on this server. Thread-safe. */
public final class DatabaseObjects implements ReplicaObjects, AutoCloseable {
    private static final Duration BACKUP_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration BACKUP_RETRY = Duration.ofMillis(100);

    private final ClusterObjects cluster;
    private final String databaseId;
    private final String topic;
    private final DatabaseOptions options;
    private final Path folder;
    private final ClusterCheckpoints checkpoints;
    private final ClusterCheckpoints briefly;
    private final LocalFiles files;
    private final SharedAttachments attachments;
    private final List<PeriodicTask> tasks = new CopyOnWriteArrayList<>();
    private volatile @Nullable Replica replica;
    private volatile boolean isClosed;
    private final AtomicBoolean hasListed = new AtomicBoolean();

    DatabaseObjects(ClusterObjects cluster, DatabaseOptions options, String topic) {
        this.cluster = cluster;
        this.options = options;
        this.databaseId = options.databaseId();
        this.topic = topic;
        this.folder = Objects.requireNonNull(options.directory());
        SharedStore store = cluster.store().until(() -> isClosed);
        this.checkpoints = new ClusterCheckpoints(store, topic);
        this.briefly = new ClusterCheckpoints(store.brief(), topic);
        this.attachments = new SharedAttachments(store, topic);
        this.files = new LocalFiles(FileBlobs.of(options));
    }

    /** Starts to download and erase attachments, and to write checkpoints whenever the replica leads. Call it once.
     *
     * @param neededByArchive returns the offset before which the log may be trimmed
     */
    public void start(Replica opened, LongSupplier neededByArchive) {
        replica = opened;
        tasks.add(new PeriodicTask(
                cluster.diskThreads(),
                "erase the attachments of the database " + databaseId + " from this server",
                new ReplicaEraser(opened, files, folder)));

        Checkpointer checkpointer = new Checkpointer(
                databaseId,
                opened,
                checkpoints,
                cluster.checkpointSchedule(),
                () -> cluster.openLog(topic),
                offset -> cluster.trim(topic, offset),
                neededByArchive);
        tasks.add(new PeriodicTask(
                cluster.checkpointThreads(), "complete a checkpoint of the database " + databaseId, checkpointer));
        tasks.add(new PeriodicTask(
                cluster.transferThreads(),
                "download the attachments of the database " + databaseId,
                new AttachmentMirror(opened, attachments, files)));
        tasks.add(new PeriodicTask(
                cluster.deletionThreads(),
                "erase the attachments of the database " + databaseId + " from the object store",
                new ObjectCollector(
                        opened, attachments, cluster.checkpointSchedule().interval())));
    }

    public String databaseId() {
        return databaseId;
    }

    /**
     * Returns how often background work has failed: writing a checkpoint and trimming the log, or transferring
     * attachments.
     */
    public long failures() {
        return tasks.stream().mapToLong(PeriodicTask::failures).sum();
    }

    @Override
    public Blobs blobs(long term, Blobs local) {
        return new SharedBlobs(attachments, files, term);
    }

    @Override
    public List<StoredCheckpoint> checkpoints() {

        // The first listing has a short timeout, because a new replica may not need a checkpoint. A replica that needs
        // one asks again.
        return (hasListed.getAndSet(true) ? checkpoints : briefly)
                .list().stream()
                        .<StoredCheckpoint>map(name -> new Stored(checkpoints, name))
                        .toList();
    }

    private record Stored(ClusterCheckpoints checkpoints, CheckpointName name) implements StoredCheckpoint {
        @Override
        public long offset() {
            return name.offset();
        }

        @Override
        public void readInto(Storage empty) {
            checkpoints.readInto(name, empty);
        }
    }

    /**
     * Returns the local replica, leading or not, with every write that any server had acknowledged before this call.
     *
     * @throws IbidException {@code cluster/unavailable} if the replica does not catch up in time
     */
    BackupSource backupSource() {
        files.beginBackup();
        try {
            return snapshotForBackup().whenClosed(files::endBackup);
        } catch (RuntimeException | Error e) {
            files.endBackup();
            throw e;
        }
    }

    private BackupSource snapshotForBackup() {
        Replica started = replica;
        long deadline = System.nanoTime() + BACKUP_TIMEOUT.toNanos();
        while (started != null && System.nanoTime() - deadline < 0) {
            ConfirmedSnapshot state = started.confirmedSnapshot(BACKUP_TIMEOUT);
            try {
                // Retry if no leader has created the store yet, or if the leader is in the middle of a large commit.
                if (Metadata.checkFormat(state.snapshot())
                        && Metadata.applying(state.snapshot()) == null
                        && downloadFiles(started, state.snapshot())) {
                    return BackupSource.ofSnapshot(options, files.blobs(), state.snapshot());
                }
            } catch (RuntimeException e) {
                state.close();
                throw e;
            }
            state.close();
            LockSupport.parkNanos(BACKUP_RETRY.toNanos());
        }
        throw new IbidException(
                ErrorCode.CLUSTER_UNAVAILABLE,
                "cannot back up the database " + databaseId + ": it is starting, or writing a large commit; try again");
    }

    /**
     * Downloads the snapshot's files that this server lacks, since the leader may erase their objects during a backup.
     *
     * @return false if the leader has already erased one. A file that is lost is left for the backup to report
     */
    private boolean downloadFiles(Replica started, Snapshot state) {
        List<AttachmentId> absent = new ArrayList<>();
        new StoreCheckpoint(state, state).forEachFile((id, length) -> {
            if (files.blobs().length(id.toString()) < 0) {
                absent.add(id);
            }
        });
        return absent.stream().allMatch(id -> download(started, id));
    }

    private boolean download(Replica started, AttachmentId id) {
        try {
            boolean isDownloaded = attachments.download(files.blobs(), id.toString());
            files.suspect(id.toString());
            return isDownloaded || !AttachmentMirror.isErased(started, id);
        } catch (IbidException e) {
            if (e.code() == ErrorCode.STORE_CORRUPT && AttachmentMirror.isErased(started, id)) {
                return false;
            }
            throw e;
        }
    }

    /** Stops the background work, and waits until it has ended. Call it before the replica closes. Idempotent. */
    @Override
    public void close() {
        isClosed = true;
        tasks.forEach(PeriodicTask::close);
    }
}
