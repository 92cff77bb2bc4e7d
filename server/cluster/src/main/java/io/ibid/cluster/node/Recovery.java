package io.ibid.cluster.node;

import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.cluster.node.ClusterReport.Response;
import io.ibid.cluster.replica.ConfirmedSnapshot;
import io.ibid.cluster.replica.KafkaLog;
import io.ibid.cluster.replica.LogImport;
import io.ibid.cluster.replica.LogReplay;
import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.cluster.replica.ReplicaStatus.State;
import io.ibid.core.replication.DivergenceException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.server.forward.Cluster.History;
import io.ibid.server.http.Failure;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out an operator's decision about a halted database. The chosen history is copied into a new topic, and one
 * control record then replaces the old topic with the new one. Nothing changes before that record, so a failed recovery
 * can be repeated, with either choice. Thread-safe.
 */
final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(30);

    private final NodeOptions options;
    private final Connection connection;
    private final Catalog catalog;
    private final ReentrantLock running = new ReentrantLock();

    Recovery(NodeOptions options, Connection connection) {
        this.options = options;
        this.connection = connection;
        this.catalog = connection.catalog();
    }

    /**
     * Recovers a database with the chosen history.
     *
     * @param reports the reports of all servers
     */
    void run(ReplicaSlot slot, History keep, List<Response> reports) {
        Create database = slot.database();
        if (!running.tryLock()) {
            throw conflict(database, "this server is still working on an earlier recovery");
        }
        try {
            requireHalted(database, reports);
            ReplicaSlot.Open open = slot.open();
            ReplicaStatus local = slot.status();
            if (open == null || (local.state() != State.DIVERGED && local.state() != State.FOLLOWING)) {
                throw conflict(
                        database,
                        "its replica on this server is not ready ("
                                + Objects.requireNonNullElse(local.problem(), "it is catching up")
                                + "); ask another server");
            }
            switch (keep) {
                case REPLICA -> keepReplica(database, open.replica(), reports);
                case LOG -> acceptLog(database, open);
            }
        } finally {
            running.unlock();
        }
    }

    private void requireHalted(Create database, List<Response> reports) {
        if (!catalog.state().isHalted(database.topic())) {
            throw conflict(database, "it is not halted");
        }
        for (Response report : reports) {
            if (report.field(database, "role").equals(ReplicaReport.LEADER)) {
                throw conflict(database, "the server " + report.server().url() + " still leads it; stop that server");
            }
        }
    }

    private void keepReplica(Create database, Replica replica, List<Response> reports) {
        ReplicaStatus local = replica.status();
        boolean isAhead = local.state() == State.DIVERGED && local.offset() > 0;
        Optional<Response> better = reports.stream()
                .filter(report -> report.field(database, "role").equals(ReplicaReport.DIVERGED))
                .filter(report -> report.number(database, "offset", 0) > (isAhead ? local.offset() : 0))
                .max(Comparator.comparingLong(report -> report.number(database, "offset", 0)));
        if (better.isPresent()) {
            throw conflict(
                    database,
                    "the server " + better.get().server().url()
                            + " has more of the lost history than this one; send the request there");
        }
        if (!isAhead) {
            throw conflict(
                    database, "no running server has the lost history; start the one that the cluster's status names");
        }
        try (ConfirmedSnapshot state = Objects.requireNonNull(replica.localSnapshot())) {
            continueFrom(database, state.snapshot());
        }
    }

    private void acceptLog(Create database, ReplicaSlot.Open open) {
        if (open.replica().status().state() == State.FOLLOWING) {
            try (ConfirmedSnapshot state = open.replica().confirmedSnapshot(CATCH_UP_TIMEOUT)) {
                continueFrom(database, state.snapshot());
            }
            return;
        }
        try (KafkaLog log = connection.openLog(options, database.topic())) {
            LogReplay.run(options.database(database.id()), log, open.objects(), state -> continueFrom(database, state));
        } catch (DivergenceException e) {
            throw conflict(
                    database,
                    e.getMessage()
                            + "; ask a server that still follows the log, keep a replica's history, or drop the database");
        }
    }

    private void continueFrom(Create database, Snapshot state) {
        String topic = catalog.createTopic(database.id());
        LOG.warn("Copying the chosen history of the database {} into the new topic {}", database.id(), topic);
        try {
            Batch lostBlobs = connection
                    .objects()
                    .copyAttachments(state, options.database(database.id()), database.topic(), topic);
            try (LogImport log = new LogImport(connection.openLog(options, topic))) {
                log.write(state);
                log.write(lostBlobs);
                log.write(StoreCheckpoint.disown(state));
                log.finish();
            }
        } catch (RuntimeException e) {
            DroppedDatabases.purge(connection, Set.of(topic));
            throw e;
        }
        if (!catalog.replace(database, topic)) {
            DroppedDatabases.purge(connection, Set.of(topic));
            throw conflict(database, "it was recovered or dropped meanwhile");
        }
        // Once the old topic is deleted, a leader that missed the halt cannot acknowledge writes.
        DroppedDatabases.purge(connection, Set.of(database.topic()));
    }

    private static RuntimeException conflict(Create database, String cause) {
        return Failure.conflict("cannot recover the database " + database.id() + ": " + cause)
                .rejection();
    }
}
