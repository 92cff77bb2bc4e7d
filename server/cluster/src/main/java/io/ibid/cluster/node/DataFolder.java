package io.ibid.cluster.node;

import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.cluster.control.ControlState;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.peer.runtime.folder.ReplicaFolder.Marker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The folders of this server's replicas. A folder is deleted only if its marker names a dropped database. */
record DataFolder(NodeOptions options) {
    private static final Logger LOG = LoggerFactory.getLogger(DataFolder.class);

    Path main() {
        return options.folder(options.main().databaseId());
    }

    /**
     * Returns the marker of the main database, or null if this server is new to the cluster.
     *
     * @throws IbidException {@code validation/invalid} if the folder belongs to another cluster
     */
    @Nullable
    Marker mainMarker() {
        Marker marker = ReplicaFolder.marker(main());
        String clusterId = options.key().clusterId();
        if (marker != null && !marker.clusterId().equals(clusterId)) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    main() + " belongs to the cluster " + marker.clusterId() + ", but the cluster key is that of "
                            + clusterId + "; use the key file of the other servers, or another data folder");
        }
        return marker;
    }

    /** Rejects a wrong or missing encryption key before the server waits for Kafka, or creates anything there. */
    void checkEncryptionKey() {
        if (DatabaseDirectory.hasStore(main())) {
            try (DatabaseDirectory.Lock lock = DatabaseDirectory.lock(options.main())) {
                DatabaseDirectory.cipherOf(options.main());
            }
        }
    }

    /** See {@link ReplicaFolder#prepare}. */
    void prepare(Create database) {
        ReplicaFolder.prepare(options.database(database.id()), marker(database), database.keyFiles());
    }

    /** Sets the store aside if its log was replaced by a recovery. The replica must be closed. */
    void setAsideIfReplaced(Create database, ControlState state) {
        Path folder = options.folder(database.id());
        Marker found = ReplicaFolder.marker(folder);
        if (found != null && state.recoveries().predecessors(database.topic()).contains(found.topic())) {
            Path kept = ReplicaFolder.setAside(options.database(database.id()), marker(database), database.keyFiles());
            LOG.warn(
                    "The database {} was recovered. Its former store on this server is in {}, until you delete it",
                    database.id(),
                    kept);
        }
    }

    private Marker marker(Create database) {
        return new Marker(options.key().clusterId(), database.topic());
    }

    /** Deletes the replicas of these dropped topics, which must be closed. */
    void delete(Set<String> droppedTopics) {
        for (Path folder : folders()) {
            Marker marker = ReplicaFolder.marker(folder);
            if (marker != null && droppedTopics.contains(marker.topic())) {
                ReplicaFolder.delete(folder, String.valueOf(folder.getFileName()));
            }
        }
    }

    private List<Path> folders() {
        try (Stream<Path> entries = Files.list(options.dataFolder())) {
            return entries.toList();
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot list " + options.dataFolder() + ": " + e, e);
        }
    }
}
