package io.ibid.cluster.objects;

import io.ibid.cluster.replica.LogImport;
import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.Residence;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileBlobs;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The folder of one database that is joining a cluster. Its documents do not change. Confined to one thread. */
final class JoiningFolder {
    private static final Logger LOG = LoggerFactory.getLogger(JoiningFolder.class);

    private final DatabaseOptions options;
    private final Path path;
    private final ClusterObjects objects;
    private final Join.Cluster cluster;
    private @Nullable JoinProgress progress;

    /**
     * The topic with the complete log of an earlier attempt. The record that publishes it may still be in flight, so it
     * is deleted only after another record has won.
     */
    private @Nullable String superseded;

    JoiningFolder(DatabaseOptions options, ClusterObjects objects, Join.Cluster cluster) {
        this.options = options;
        this.path = Objects.requireNonNull(options.directory()).toAbsolutePath().normalize();
        this.objects = objects;
        this.cluster = cluster;
        JoinProgress found = JoinProgress.read(path);
        boolean isForeign = found != null && !found.clusterId().equals(objects.clusterId());
        if (isForeign && found instanceof JoinProgress.Shipped) {
            throw rejection("it has begun to join the cluster " + found.clusterId()
                    + "; start it with that cluster's key, or delete its file " + JoinProgress.FILE);
        }
        this.progress = isForeign ? null : found;
    }

    private String id() {
        return options.databaseId();
    }

    /** Returns whether an earlier start has published the log. */
    boolean isPublished() {
        return progress instanceof JoinProgress.Shipped shipped
                && (shipped.topic().equals(cluster.topicOf(id())) || ReplicaFolder.marker(path) != null);
    }

    boolean isIdTaken() {
        return !isPublished() && cluster.topicOf(id()) != null;
    }

    IbidException idTaken() {
        return new IbidException(
                ErrorCode.IO_ALREADY_EXISTS,
                "cannot join the cluster with " + path + ": the cluster already has a database " + id()
                        + ". The folder keeps its data. Start this server with another --data folder, or move this one"
                        + " away; to merge the two, export its documents and import them into the cluster");
    }

    /** Copies the store into a new log, and the attachment files into the object store. */
    void ship() {
        if (progress instanceof JoinProgress.Shipped earlier) {
            superseded = earlier.topic();
        } else if (progress != null) {
            delete(progress.topic());
        }
        // Opening completes an interrupted commit, and gives a restored or copied store its new id.
        OpenDatabase.open(options).close();
        withStore(storage -> {
            try (Snapshot snapshot = storage.snapshot()) {
                ship(snapshot);
            }
        });
    }

    private void ship(Snapshot snapshot) {
        StoreCheckpoint contents = new StoreCheckpoint(snapshot, snapshot);

        LOG.info("Copying the database {} from {} into the cluster", id(), path);
        String topic = cluster.createTopic(id());
        save(new JoinProgress.Shipping(objects.clusterId(), topic));
        uploadAttachments(contents, topic);
        try (LogImport log = new LogImport(objects.openLog(topic))) {
            log.write(snapshot);
            save(new JoinProgress.Shipped(objects.clusterId(), topic, place(snapshot), log.finish()));
        }
    }

    private void uploadAttachments(StoreCheckpoint contents, String topic) {
        SharedAttachments attachments = new SharedAttachments(objects.store(), topic);
        Blobs local = FileBlobs.of(options);
        try {
            contents.forEachFile(
                    (id, length) -> attachments.upload(local, id.toString(), SharedAttachments.IMPORT_TERM));
        } catch (IbidException e) {
            throw e.code() == ErrorCode.STORE_CORRUPT
                    ? rejection(e.getMessage() + "; run ibid check --salvage --data " + Damage.quoted(path))
                    : e;
        }
    }

    /**
     * Publishes the log to the cluster, and turns the folder into its replica.
     *
     * @throws IbidException {@code io/already-exists} if another database has taken the id meanwhile
     */
    void publish() {
        JoinProgress.Shipped shipped = (JoinProgress.Shipped) Objects.requireNonNull(progress);
        withStore(storage -> {
            try (Snapshot snapshot = storage.snapshot()) {
                String place = place(snapshot);
                if (!place.equals(shipped.place()) && !place.equals(Residence.CLUSTER.mark())) {
                    throw rejection("it was changed after it had been copied into the cluster");
                }
            }
            if (!isPublished() && !cluster.publish(id(), shipped.topic(), path, DatabaseDirectory.cipherOf(options))) {
                throw idTaken();
            }
            ReplicaFolder.mark(path, new ReplicaFolder.Marker(shipped.clusterId(), shipped.topic()));
            storage.write(shipped.adoption());
            storage.sync();
            JoinProgress.delete(path);
        });
        progress = null;
        LOG.info("The database {} has joined the cluster", id());
        if (superseded != null) {
            delete(superseded);
        }
    }

    /** Deletes the topic and the objects that were copied but never published. */
    void abandon() {
        if (progress != null && !isPublished()) {
            delete(progress.topic());
            JoinProgress.delete(path);
            progress = null;
        }
    }

    private void delete(String topic) {
        objects.deleteAll(topic);
        cluster.deleteTopic(topic);
    }

    private void save(JoinProgress next) {
        next.save(path);
        progress = next;
    }

    private static String place(Snapshot snapshot) {
        return Objects.requireNonNullElse(Metadata.place(snapshot), "");
    }

    /** Opens the store directly, because a folder that is marked as a replica otherwise opens only for reading. */
    private void withStore(Consumer<Storage> task) {
        try (DatabaseDirectory.Lock lock = DatabaseDirectory.lock(options);
                Storage storage =
                        DatabaseDirectory.engine(options).open(path.resolve("ditto_store"), options.profile())) {
            task.accept(storage);
        }
    }

    private IbidException rejection(String cause) {
        return new IbidException(ErrorCode.VALIDATION, "cannot join the cluster with " + path + ": " + cause);
    }
}
