package io.ibid.cluster.node;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.cluster.placement.Membership;
import io.ibid.cluster.placement.ServerInfo;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.runtime.version.Release;
import io.ibid.server.auth.ApiKey;
import io.ibid.server.auth.ApiKeyFile;
import io.ibid.server.forward.Member;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a node that runs once the server's ports are open: the replicas, the group membership and their periodic
 * maintenance. Thread-safe.
 */
final class Participation implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Participation.class);

    private static final long RECONCILE_SECONDS = 1;
    private static final long CHECK_CONTACT_SECONDS = 5;
    private static final long CHECK_TOPICS_SECONDS = 60;

    final LocalReplicas replicas;
    final Membership membership;
    final StatusRequests status;
    final ClusterHealth health;
    final Member self;

    private final Catalog catalog;
    private final ApiKeyFile operatorKeyFile;
    private final ScheduledExecutorService reconciler = thread("ibid-replicas");
    private final ScheduledExecutorService checker = thread("ibid-cluster-health");
    private final AtomicBoolean isReconcileQueued = new AtomicBoolean();

    /** The hash of the operator key that was last saved. Confined to the reconciler. */
    private byte[] savedOperatorKey = {};

    Participation(NodeOptions options, Connection connection, ClusterMeters meters, Member self) {
        this.self = self;
        this.catalog = connection.catalog();
        this.operatorKeyFile =
                new ApiKeyFile(new DataFolder(options).main(), DatabaseDirectory.cipherOf(options.main()));
        this.replicas = new LocalReplicas(options, connection, meters, self);
        this.status = new StatusRequests(self, replicas);
        ServerInfo info = new ServerInfo(
                options.name(), self.address(), self.url(), options.main().databaseId(), Release.VERSION);
        this.membership = new Membership(
                options.kafka(), options.key(), connection.topics().control(), info, replicas);
        this.health = new ClusterHealth(connection.topics(), catalog, options.kafka());
        meters.add(() -> membership.servers().size(), health);
        health.checkTopics();
        connection.log().onChange(() -> {
            replicas.resignHalted();
            if (connection.archive() != null) {
                connection.archive().onCatalogChange();
            }
            reconcileSoon();
        });
        AddressCheck addresses = new AddressCheck(servers -> status.request(servers, false));
        repeat(reconciler, 0, RECONCILE_SECONDS, this::reconcile);
        repeat(checker, CHECK_CONTACT_SECONDS, CHECK_CONTACT_SECONDS, () -> {
            health.checkKafka();
            addresses.run(membership.servers()).forEach(warning -> LOG.warn("{}", warning));
        });
        repeat(checker, CHECK_TOPICS_SECONDS, CHECK_TOPICS_SECONDS, health::checkTopics);
    }

    private static ScheduledExecutorService thread(String name) {
        return new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name(name).daemon().factory(), new ThreadPoolExecutor.DiscardPolicy());
    }

    private static void repeat(ScheduledExecutorService thread, long firstSeconds, long seconds, Runnable task) {
        var unused = thread.scheduleWithFixedDelay(() -> runLogged(task), firstSeconds, seconds, SECONDS);
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("The upkeep of the cluster has failed, and will be retried", e);
        }
    }

    private void reconcileSoon() {
        if (isReconcileQueued.compareAndSet(false, true)) {
            reconciler.execute(() -> runLogged(this::reconcile));
        }
    }

    private void reconcile() {
        isReconcileQueued.set(false);
        saveOperatorKey();
        replicas.reconcile();
    }

    /** Saves the key's hash in the main database's folder, from which backups take it. */
    private void saveOperatorKey() {
        ApiKey key = catalog.operatorKey();
        if (key != null && !Arrays.equals(key.hash(), savedOperatorKey)) {
            savedOperatorKey = key.hash();
            try {
                operatorKeyFile.save(key);
            } catch (IbidException e) {
                LOG.error("Backups from this server will lack the current operator key: {}", e.getMessage());
            }
        }
    }

    /**
     * Returns the server to which requests for a database go, or null. A replica that is not following does not know
     * the latest claim, so the result of the last rebalance is used instead.
     */
    @Nullable
    String leaderOf(Create database) {
        if (catalog.state().isHalted(database.topic())) {
            return null;
        }
        ReplicaStatus local = replicas.slot(database).status();
        return switch (local.state()) {
            case FOLLOWING, CLAIMING, LEADING -> local.leader();
            case CATCHING_UP, DIVERGED, FAILED, CLOSED -> {
                String chosen = membership.chosenLeader(database.topic());
                yield self.address().equals(chosen) ? null : chosen;
            }
        };
    }

    List<String> addresses() {
        return membership.servers().stream().map(ServerInfo::address).toList();
    }

    /** Resigns from all databases, and leaves the group. Idempotent. */
    void leave() {
        try (membership) {
            replicas.resignAll();
        }
    }

    @Override
    public void close() {
        checker.shutdownNow();
        try {
            leave();
        } finally {
            reconciler.close();
            replicas.close();
        }
    }
}
