package io.ibid.cluster.objects;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.replica.KafkaLog;
import io.ibid.cluster.replica.ReplicationLog;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Metadata;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileBlobs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeleteRecordsOptions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One server's access to the cluster's object store, with the threads for its transfers. Thread-safe.
 */
public final class ClusterObjects implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterObjects.class);

    private static final int THREADS = 2;
    private static final int TRIM_TIMEOUT_MS = 30_000;

    private final SharedStore store;
    private final CheckpointSchedule checkpointSchedule;
    private final ClusterKey key;
    private final KafkaSettings kafka;
    private final ScheduledExecutorService checkpointThreads = threads("ibid-checkpoint-");
    private final ScheduledExecutorService transferThreads = threads("ibid-objects-");
    private final ScheduledExecutorService deletionThreads = threads("ibid-objects-deletion-");

    /** Threads for work on the local disk, which never waits for the object store. */
    private final ScheduledExecutorService diskThreads = threads("ibid-replica-erase-");

    private final ScheduledExecutorService probeThreads = threads("ibid-objects-probe-");

    private ClusterObjects(
            SharedStore store, CheckpointSchedule checkpointSchedule, ClusterKey key, KafkaSettings kafka) {
        this.store = store;
        this.checkpointSchedule = checkpointSchedule;
        this.key = key;
        this.kafka = kafka;
        var unused = probeThreads.scheduleWithFixedDelay(store::probe, 1, 1, TimeUnit.SECONDS);
    }

    /**
     * Connects to the object store.
     *
     * @param isRestart whether this server was in the cluster before, and therefore starts even if the store fails
     * @throws IbidException {@code store/backend} if the store is unreachable, or the cluster uses another store
     */
    public static ClusterObjects open(
            ObjectStoreSettings settings, ClusterKey key, KafkaSettings kafka, Agreement agreement, boolean isRestart) {

        SharedStore store = SharedStore.connect(settings.opener().get(), key, agreement, isRestart);
        return new ClusterObjects(store, settings.checkpointSchedule(), key, kafka);
    }

    private static ScheduledExecutorService threads(String name) {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(
                THREADS, Thread.ofPlatform().daemon().name(name, 1).factory());
        executor.setRemoveOnCancelPolicy(true);
        return executor;
    }

    /**
     * Returns the objects of one database. The caller closes the result before it closes this instance.
     *
     * @param topic holds the database's log, and names its objects
     */
    public DatabaseObjects forDatabase(DatabaseOptions database, String topic) {
        return new DatabaseObjects(this, database, topic);
    }

    /** Returns the location of the object store, without secrets. */
    public String location() {
        return store.location();
    }

    /** Returns the warnings for an operator: the object store is failing. */
    public List<String> warnings() {
        String outage = store.outage();
        if (outage != null) {
            return List.of("The object store fails, so large attachments and checkpoints wait: " + outage);
        }
        return List.of();
    }

    /**
     * Deletes the objects of a dropped database in the background. Idempotent, so a later call completes what a failure
     * left undone.
     */
    public void drop(String topic) {
        deletionThreads.execute(() -> {
            try {
                deleteAll(topic);
            } catch (IbidException e) {
                LOG.warn("Cannot delete the objects of a dropped database: {}", e.getMessage());
            }
        });
    }

    void deleteAll(String topic) {
        store.files().deleteIf(store.prefix(topic), file -> true);
    }

    /**
     * Copies the attachment files of a store to a new topic's objects. Returns a batch that must be written to the new
     * log after the store. See {@link SharedAttachments#inherit}.
     */
    public Batch copyAttachments(Snapshot state, DatabaseOptions database, String oldTopic, String newTopic) {
        return Metadata.checkFormat(state)
                ? new SharedAttachments(store, newTopic)
                        .inherit(state, FileBlobs.of(database), new SharedAttachments(store, oldTopic))
                : new Batch();
    }

    /** Deletes the records of a log below an offset. */
    void trim(String topic, long offset) {
        Admin admin = null;
        try {
            admin = Admin.create(kafka.admin("trim"));
            admin.deleteRecords(
                            Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)),
                            new DeleteRecordsOptions().timeoutMs(TRIM_TIMEOUT_MS))
                    .all()
                    .get();
        } catch (ExecutionException | KafkaException e) {
            throw new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE, "cannot trim the topic " + topic + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw new IbidException(ErrorCode.STORE_CLOSED, "the trimming of " + topic + " was interrupted", e);
        } finally {
            if (admin != null) {
                admin.close(Duration.ZERO);
            }
        }
    }

    ReplicationLog openLog(String topic) {
        return new KafkaLog(kafka, key, topic);
    }

    String clusterId() {
        return key.clusterId();
    }

    SharedStore store() {
        return store;
    }

    CheckpointSchedule checkpointSchedule() {
        return checkpointSchedule;
    }

    ScheduledExecutorService checkpointThreads() {
        return checkpointThreads;
    }

    ScheduledExecutorService transferThreads() {
        return transferThreads;
    }

    ScheduledExecutorService deletionThreads() {
        return deletionThreads;
    }

    ScheduledExecutorService diskThreads() {
        return diskThreads;
    }

    @Override
    public void close() {
        List.of(checkpointThreads, transferThreads, deletionThreads, diskThreads, probeThreads)
                .forEach(ScheduledExecutorService::shutdownNow);
        store.close();
    }
}
