package io.ibid.cluster.node;

import io.ibid.cluster.KafkaErrors;
import io.ibid.cluster.archive.ClusterArchive;
import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.cluster.control.ControlState;
import io.ibid.cluster.objects.ClusterObjects;
import io.ibid.cluster.objects.DatabaseObjects;
import io.ibid.cluster.placement.Membership;
import io.ibid.cluster.placement.Standing;
import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.DivergenceException;
import io.ibid.server.forward.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a replica of every database of the cluster on this server. One thread calls {@link #reconcile}; the other
 * methods are thread-safe.
 */
final class LocalReplicas implements Membership.Replicas {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);
    private static final Duration REOPEN_DELAY = Duration.ofSeconds(30);

    private final NodeOptions options;
    private final Catalog catalog;
    private final Connection connection;
    private final ClusterObjects objects;
    private final ClusterMeters meters;
    private final Member server;

    private final DataFolder data;
    private final DroppedDatabases dropped;

    /** The slots by topic. */
    private final Map<String, ReplicaSlot> slots = new ConcurrentHashMap<>();

    private volatile boolean leaving;

    LocalReplicas(NodeOptions options, Connection connection, ClusterMeters meters, Member server) {
        this.options = options;
        this.catalog = connection.catalog();
        this.connection = connection;
        this.objects = connection.objects();
        this.meters = meters;
        this.server = server;

        this.data = new DataFolder(options);
        this.dropped = new DroppedDatabases(data, connection);
    }

    @Nullable
    ClusterArchive archive() {
        return connection.archive();
    }

    ReplicaSlot slot(Create database) {
        return slots.computeIfAbsent(database.topic(), topic -> new ReplicaSlot(database));
    }

    /** Returns the slots of the cluster's databases, in the order of their creation. */
    List<ReplicaSlot> slots() {
        return catalog.state().databases().stream().map(this::slot).toList();
    }

    /**
     * Returns {@link #slots()}, and also the slots of dropped databases whose folders this server has yet to delete.
     */
    List<ReplicaSlot> allSlots() {
        return Stream.concat(slots().stream(), slots.values().stream())
                .distinct()
                .toList();
    }

    @Override
    public Map<String, Standing> standings() {
        Map<String, Standing> standings = new HashMap<>();
        for (ReplicaSlot slot : slots()) {
            Standing standing = slot.standing();
            if (standing != null && (mayLead(slot) || standing.role() == Standing.Role.RESIGNING)) {
                standings.put(slot.database().topic(), standing);
            }
        }
        return standings;
    }

    @Override
    public synchronized void lead(Set<String> assigned) {
        for (ReplicaSlot slot : slots()) {
            if (!assigned.contains(slot.database().topic()) || isHalted(slot)) {
                var unused = slot.resign();
            } else if (!leaving) {
                slot.lead();
            }
        }
    }

    private boolean mayLead(ReplicaSlot slot) {
        return !leaving && !isHalted(slot);
    }

    private boolean isHalted(ReplicaSlot slot) {
        return catalog.state().isHalted(slot.database().topic());
    }

    /** Resigns from the halted databases. Does not block, and does not wait for a rebalance. */
    synchronized void resignHalted() {
        for (ReplicaSlot slot : slots()) {
            if (isHalted(slot)) {
                var unused = slot.resign();
            }
        }
    }

    /**
     * Stops leading permanently, and waits until this server serves no database. The replicas keep following, so that
     * requests can be forwarded.
     */
    void resignAll() {
        List<CompletableFuture<Void>> resignations;
        synchronized (this) {
            leaving = true;
            resignations = slots.values().stream().map(ReplicaSlot::resign).toList();
        }
        resignations.forEach(CompletableFuture::join);
    }

    /**
     * Closes the replicas of dropped and replaced topics, opens replicas for new topics, replaces failed replicas, and
     * reports divergence.
     */
    void reconcile() {
        ControlState state = catalog.state();
        List<ReplicaSlot> obsolete = slots.values().stream()
                .filter(slot -> state.isRetired(slot.database().topic()))
                .toList();
        obsolete.forEach(this::closeRetired);
        dropped.cleanUp(state);
        obsolete.forEach(slot -> slots.remove(slot.database().topic()));
        for (Create database : state.databases()) {
            ReplicaSlot slot = slot(database);
            ReplicaStatus status = slot.status();
            if (status.state() == ReplicaStatus.State.DIVERGED) {
                halt(database, status);
            }
            if (slot.open() != null && status.state() == ReplicaStatus.State.FAILED) {
                slot.close(Objects.requireNonNullElse(status.problem(), "the replica has failed"));
            }
            if (!leaving && slot.needsOpening(System.nanoTime() - REOPEN_DELAY.toNanos())) {
                open(slot);
            }
        }
    }

    /**
     * Appends a halt record for a replica that has diverged. This is retried until the control topic has the record,
     * and again after a restart if Kafka has lost the record too.
     */
    private void halt(Create database, ReplicaStatus diverged) {
        ControlState state = catalog.state();
        boolean isReported = state.recoveries().halts(database.topic()).stream()
                .anyMatch(halt -> halt.offset() >= diverged.offset());
        if (!isReported && !state.isRetired(database.topic())) {
            try {
                catalog.halt(database, options.name() + " (" + server.url() + ")", diverged);
            } catch (IbidException e) {
                LOG.warn("Halting the database {} failed, and will be retried: {}", database.id(), e.getMessage());
            }
        }
    }

    private void requireSafe(String topic) {
        try {
            catalog.requireSafe(topic);
        } catch (DivergenceException deleted) {
            // The replica will detect the deleted topic itself, and stays open for a recovery.
        }
    }

    private void open(ReplicaSlot slot) {
        Create database = slot.database();
        meters.add(slot);
        try {
            requireSafe(database.topic());
            data.setAsideIfReplaced(database, catalog.state());
            data.prepare(database);
            openReplica(slot);
        } catch (IbidException e) {
            if (KafkaErrors.isOutage(e)) {
                LOG.debug("Cannot open the replica of {} yet: {}", database.id(), e.getMessage());
                return;
            }
            if (!Objects.equals(e.getMessage(), slot.status().problem())) {
                LOG.error("Cannot open the replica of the database {}: {}", database.id(), e.getMessage());
            }
            slot.close(String.valueOf(e.getMessage()));
        }
    }

    private void openReplica(ReplicaSlot slot) {
        String id = slot.database().id();
        String topic = slot.database().topic();
        DatabaseObjects shared = objects.forDatabase(options.database(id), topic);
        ClusterArchive archive = connection.archive();
        Replica replica;
        try {
            replica = Replica.open(
                    archive == null
                            ? options.database(id)
                            : archive.recording(options.database(id), () -> connection.openLog(options, topic)),
                    server.address(),
                    connection.openLog(options, topic),
                    shared,
                    new ServingListener(server, options));
        } catch (RuntimeException e) {
            shared.close();
            throw e;
        }
        shared.start(replica, () -> archive == null ? Long.MAX_VALUE : archive.neededOffset(id));
        slot.opened(replica, shared);
    }

    private void closeRetired(ReplicaSlot slot) {
        meters.remove(slot);
        try {
            slot.close("the database was dropped or recovered");
        } catch (IbidException e) {
            LOG.error(
                    "Cannot close the former replica of the database {} cleanly: {}",
                    slot.database().id(),
                    e.getMessage());
        }
    }

    /** Closes all replicas. Call it after the last {@link #reconcile}. */
    void close() {
        for (ReplicaSlot slot : slots.values()) {
            try {
                slot.close("the server is stopping");
            } catch (RuntimeException e) {
                LOG.error(
                        "Cannot close the replica of the database {} cleanly",
                        slot.database().id(),
                        e);
            }
        }
    }
}
