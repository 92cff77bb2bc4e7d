package io.ibid.cluster.node;

import io.ibid.cluster.KafkaErrors;
import io.ibid.cluster.archive.ArchiveSettings;
import io.ibid.cluster.archive.ClusterArchive;
import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.cluster.control.ControlState;
import io.ibid.cluster.control.Topics;
import io.ibid.cluster.objects.ClusterObjects;
import io.ibid.cluster.objects.Join;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.DivergenceException;
import io.ibid.peer.runtime.folder.ReplicaFolder.Marker;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps with which a server founds or joins a cluster, and the checks that stop a misconfigured server. */
final class Startup {
    private static final Logger LOG = LoggerFactory.getLogger(Startup.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final NodeOptions options;
    private final DataFolder data;
    private final @Nullable Marker marker;

    Startup(NodeOptions options) {
        this.options = options;
        this.data = new DataFolder(options);
        this.marker = data.mainMarker();
        data.checkEncryptionKey();
    }

    /**
     * Returns whether this server was in the cluster before. Such a server waits out an outage of Kafka, whereas a new
     * server more likely has a wrong address.
     */
    boolean isRestart() {
        return marker != null;
    }

    /** Waits before the next attempt, or throws the failure if a retry cannot help. */
    void retryOrThrow(IbidException failure) {

        if (!isRestart()
                || !KafkaErrors.isOutage(failure)
                || Thread.currentThread().isInterrupted()) {
            throw failure;
        }
        LOG.warn("Waiting for Kafka: {}", failure.getMessage());
        LockSupport.parkNanos(RETRY.toNanos());
    }

    /** Finds the control topic, or creates it. */
    void findCluster(Topics topics) {
        List<String> clusters = topics.clusters();
        String clusterId = options.key().clusterId();
        if (!clusters.contains(clusterId)) {
            if (isRestart()) {
                throw lost("the topic " + topics.control());
            }
            if (!clusters.isEmpty() && !options.mayFoundBesideOthers()) {
                throw new IbidException(
                        ErrorCode.VALIDATION,
                        "--cluster-key fits no cluster on these brokers, which hold "
                                + (clusters.size() == 1
                                        ? "the cluster " + clusters.getFirst()
                                        : clusters.size() + " clusters")
                                + "; use the key file of the other servers, or add --new-cluster to found another");
            }
            topics.create(topics.control());
        }
        topics.requireSafe(topics.control());
    }

    /**
     * Adds this server's main database to the cluster if it is missing there, and creates a local folder for each
     * database.
     */
    void prepareDatabases(Topics topics, Catalog catalog, ClusterObjects objects) {
        data.delete(catalog.state().droppedTopics());
        Join.run(options.main(), objects, new JoinTarget(topics, catalog));
        catalog.state().databases().forEach(database -> data.setAsideIfReplaced(database, catalog.state()));
        Marker current = data.mainMarker();
        if (current != null && !catalog.state().topics().contains(current.topic())) {
            throw lost("the database of the topic " + current.topic());
        }
        if (catalog.state().databases().isEmpty()) {
            ArchiveSettings archive = options.archive();
            if (archive != null) {
                ClusterArchive.requireUnused(
                        archive,
                        options.main(),
                        () -> !catalog.refresh().databases().isEmpty());
            }
            catalog.create(options.main().databaseId());
        }
        ControlState state = catalog.state();
        checkMain(state);
        requireSafe(
                catalog, Objects.requireNonNull(state.database(options.main().databaseId())));
        state.databases().forEach(data::prepare);
    }

    private void checkMain(ControlState state) {
        String id = options.main().databaseId();
        String first = state.databases().getFirst().id();
        Create main = state.database(id);
        if (main == null || !main.id().equals(id)) {
            String ids = state.databases().stream().map(Create::id).collect(Collectors.joining(", "));
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "the cluster has no database " + id + ", only " + ids + "; start this server with --database "
                            + first + ", as the first one was, and add databases with the command databases create");
        }
        if (!first.equals(id)) {
            LOG.warn(
                    "Requests that name no database go to {} on this server, but the cluster was founded with --database {}."
                            + " Give all servers behind one address the same --database",
                    id,
                    first);
        }
    }

    /**
     * Checks only the main database's topic. A fault in another topic fails only that database, when its replica opens.
     */
    private static void requireSafe(Catalog catalog, Create main) {
        try {
            catalog.requireSafe(main.topic());
        } catch (DivergenceException deleted) {
            // The replica halts the database, and only a running server can recover it.
        }
    }

    private IbidException lost(String what) {
        return new IbidException(
                ErrorCode.STORE_CORRUPT,
                data.main() + " belongs to the cluster " + options.key().clusterId() + ", but Kafka at "
                        + options.kafka()
                        + " does not have " + what + "; check --kafka. If Kafka has lost its data, back up this folder"
                        + " (backup --data), and restore the backup into a cluster with a new key");
    }
}
