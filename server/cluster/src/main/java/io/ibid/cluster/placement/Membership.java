package io.ibid.cluster.placement;

import static io.ibid.cluster.placement.Standing.Role.COLD;
import static io.ibid.cluster.placement.Standing.Role.LEADING;
import static io.ibid.cluster.placement.Standing.Role.WARM;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaErrors;
import io.ibid.cluster.KafkaSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's membership in the cluster's consumer group. Kafka starts a rebalance when a server joins, leaves or
 * misses its heartbeats. This class starts one when the local replicas have changed since the last rebalance.
 *
 * <p>Losing contact with the group changes nothing locally: a leader keeps leading until a new {@link RebalanceAssignment} or another
 * server's claim deposes it.
 */
public final class Membership implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    /** The minimum that brokers accept by default. It makes up most of the time that a failover takes. */
    private static final int SESSION_TIMEOUT_MS = 6_000;
    /** A server learns of a rebalance with its next heartbeat. */
    private static final int HEARTBEAT_MS = 250;

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(2);

    /** The local replicas. Both calls come from the membership's thread, and must not block. */
    public interface Replicas {
        /** Returns the standings by topic, without the databases that this server cannot lead. */
        Map<String, Standing> standings();

        /** Starts to lead these databases, and to resign from all others. */
        void lead(Set<String> topics);
    }

    private final ClusterKey key;
    private final ServerInfo self;
    private final Replicas replicas;
    private final String group;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Thread thread;
    private final CountDownLatch closing = new CountDownLatch(1);

    private volatile RebalanceAssignment share = new RebalanceAssignment(List.of(), Map.of(), 0);
    private volatile @Nullable String failure;

    // The roles that the last rebalance assumed, by topic. Confined to the membership's thread.
    private final Map<String, Standing.Role> assumed = new HashMap<>();
    private boolean isRebalancing = true;

    /**
     * Joins the group.
     *
     * @param topic an existing topic, because a consumer must subscribe to one. The group has the same name
     */
    public Membership(KafkaSettings kafka, ClusterKey key, String topic, ServerInfo self, Replicas replicas) {
        this.key = key;
        this.self = self;
        this.replicas = replicas;
        this.group = topic;
        Map<String, Object> config = kafka.consumer("placement");
        config.put("group.id", group);
        config.put("group.protocol", "classic");
        config.put("partition.assignment.strategy", List.of(GroupAssignor.class));
        config.put(GroupAssignor.MEMBERSHIP, this);
        config.putIfAbsent("session.timeout.ms", SESSION_TIMEOUT_MS);
        config.putIfAbsent("heartbeat.interval.ms", HEARTBEAT_MS);
        // This interval also bounds the wait for a response from a paused coordinator.
        config.putIfAbsent("max.poll.interval.ms", config.get("session.timeout.ms"));
        this.consumer = KafkaErrors.create(() -> new KafkaConsumer<>(config));
        this.thread = Thread.ofPlatform().name("ibid-placement").daemon().start(this::run);
    }

    /** Returns the servers at the last rebalance. The list is empty before the first rebalance. */
    public List<ServerInfo> servers() {
        return share.servers();
    }

    /** Returns the address of the server that the last rebalance chose to lead a database, or null. */
    public @Nullable String chosenLeader(String topic) {
        RebalanceAssignment last = share;
        Integer index = last.leaders().get(topic);
        return index == null ? null : last.servers().get(index).address();
    }

    /** Returns why this server cannot be a member, or null. */
    public @Nullable String failure() {
        return failure;
    }

    private void run() {
        try {
            consumer.subscribe(List.of(group));
            while (closing.getCount() > 0) {
                poll();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            consumer.close(CloseOptions.timeout(LEAVE_TIMEOUT));
        }
    }

    private void poll() throws InterruptedException {
        try {
            consumer.poll(POLL);
            if (!isRebalancing && differsFromAssumed(replicas.standings())) {
                isRebalancing = true;
                consumer.enforceRebalance("the replicas of a server changed");
            }
        } catch (WakeupException closed) {
            // The membership is closing, so the caller's loop ends.
        } catch (RuntimeException e) {
            String reason = "cannot join the consumer group " + group + ": " + KafkaErrors.reason(e);
            if (!reason.equals(failure) && !servers().isEmpty()) {
                LOG.error("This server {}", reason);
            }
            failure = reason;
            boolean unused = closing.await(RETRY.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Returns whether the replicas have changed enough for a rebalance. A follower that falls behind does not count,
     * because under load that may happen all the time.
     */
    private boolean differsFromAssumed(Map<String, Standing> standings) {
        return !standings.keySet().equals(assumed.keySet())
                || standings.entrySet().stream().anyMatch(entry -> {
                    Standing.Role before = assumed.get(entry.getKey());
                    Standing.Role now = entry.getValue().role();
                    return now != before && !(before == WARM && now == COLD);
                });
    }

    ClusterKey key() {
        return key;
    }

    Report report() {
        Map<String, Standing> standings = replicas.standings();
        isRebalancing = true;
        assumed.clear();
        standings.forEach((topic, standing) -> assumed.put(topic, standing.role()));
        return new Report(self, standings);
    }

    void onShare(RebalanceAssignment received) {
        Set<String> topics = received.topics();
        LOG.debug(
                "Rebalanced: {} servers; this one leads {}", received.servers().size(), topics);
        isRebalancing = false;
        // A server that has not joined yet stays out of a cluster with an unsupported member, and leads nothing.
        failure = servers().isEmpty()
                ? received.servers().stream()
                        .flatMap(server -> server.unsupportedRelease().stream())
                        .findFirst()
                        .orElse(null)
                : null;
        if (failure != null) {
            return;
        }
        share = received;
        assumed.replaceAll(
                (topic, role) -> topics.contains(topic) ? LEADING : role == LEADING ? Standing.Role.RESIGNING : role);
        replicas.lead(topics);
    }

    /** Leaves the group, so that the other servers rebalance at once. Idempotent. */
    @Override
    public void close() {
        if (closing.getCount() > 0) {
            closing.countDown();
            consumer.wakeup();
        }
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
