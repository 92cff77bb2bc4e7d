package io.ibid.cluster.node;

import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.cluster.control.Topics;
import io.ibid.cluster.objects.ClusterObjects;
import io.ibid.cluster.objects.DatabaseObjects;
import io.ibid.cluster.placement.Membership;
import io.ibid.cluster.placement.Standing;
import io.ibid.cluster.replica.KafkaLog;
import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a replica of every database of the cluster on this server. One thread calls {@link #reconcile}; the other methods are thread-safe. */
final class LocalReplicas implements Membership.Replicas {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);
    private static final Duration REOPEN_DELAY = Duration.ofSeconds(30);

    private final NodeOptions options;
    private final Catalog catalog;
    private final Topics topics;
    private final ClusterObjects objects;
    private final ClusterMeters meters;
    private final Member server;
    private final DataFolder data;
    private final DroppedDatabases remains;

    /** By topic. */
    private final Map<String, ReplicaSlot> slots = new ConcurrentHashMap<>();

    private volatile boolean leaving;

    LocalReplicas(NodeOptions options, Connection connection, ClusterMeters meters, Member server) {
        this.options = options;
        this.catalog = connection.catalog();
        this.topics = connection.topics();
        this.objects = connection.objects();
        this.meters = meters;
        this.server = server;
        this.data = new DataFolder(options);
        this.remains = new DroppedDatabases(data, connection);
    }

    ReplicaSlot slot(Create database) {
        return slots.computeIfAbsent(database.topic(), topic -> new ReplicaSlot(database));
    }

    /** Those of the cluster's databases, in the order of their creation. */
    List<ReplicaSlot> slots() {
        return catalog.state().databases().stream().map(this::slot).toList();
    }

    /** Also those of dropped databases whose folders this server has yet to delete. */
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
            if (standing != null && (!leaving || standing.role() == Standing.Role.RESIGNING)) {
                standings.put(slot.database().topic(), standing);
            }
        }
        return standings;
    }

    @Override
    public synchronized void lead(Set<String> assigned) {
        for (ReplicaSlot slot : slots()) {
            if (!assigned.contains(slot.database().topic())) {
                var unused = slot.resign();
            } else if (!leaving) {
                slot.lead();
            }
        }
    }

    /** Stops leading for good, and waits until no database is served. The replicas keep following, so that requests can be forwarded. */
    void resignAll() {
        List<CompletableFuture<Void>> resignations;
        synchronized (this) {
            leaving = true;
            resignations = slots.values().stream().map(ReplicaSlot::resign).toList();
        }
        resignations.forEach(CompletableFuture::join);
    }

    /** Deletes the replicas of dropped databases, opens those of new ones, and replaces those that have failed. */
    void reconcile() {
        List<ReplicaSlot> live = slots();
        Set<String> dropped = catalog.state().droppedTopics();
        List<ReplicaSlot> obsolete = slots.values().stream()
                .filter(slot -> dropped.contains(slot.database().topic()))
                .toList();
        obsolete.forEach(this::closeDropped);
        remains.cleanUp(dropped);
        obsolete.forEach(slot -> slots.remove(slot.database().topic()));
        for (ReplicaSlot slot : live) {
            ReplicaStatus status = slot.status();
            if (slot.open() != null && status.state() == ReplicaStatus.State.FAILED) {
                slot.close(Objects.requireNonNullElse(status.problem(), "the replica has failed"));
            }
            if (!leaving
                    && !dropped.contains(slot.database().topic())
                    && slot.needsOpening(System.nanoTime() - REOPEN_DELAY.toNanos())) {
                open(slot);
            }
        }
    }

    private void open(ReplicaSlot slot) {
        Create database = slot.database();
        meters.add(slot);
        try {
            topics.requireSafe(database.topic());
            data.prepare(database);
            openReplica(slot);
        } catch (IbidException e) {
            if (e.code() == ErrorCode.CLUSTER_UNAVAILABLE) {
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
        DatabaseObjects shared = objects.forDatabase(id, topic, options.folder(id));
        Replica replica;
        try {
            replica = Replica.open(
                    options.database(id),
                    server.address(),
                    new KafkaLog(options.kafka(), options.key(), topic),
                    shared,
                    new ServingListener(server, options));
        } catch (RuntimeException e) {
            shared.close();
            throw e;
        }
        shared.start(replica);
        slot.opened(replica, shared);
    }

    private void closeDropped(ReplicaSlot slot) {
        meters.remove(slot);
        try {
            slot.close("the database was dropped");
        } catch (IbidException e) {
            LOG.error(
                    "Cannot close the dropped database {} cleanly: {}",
                    slot.database().id(),
                    e.getMessage());
        }
    }

    /** Call it after the last {@link #reconcile}. */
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
