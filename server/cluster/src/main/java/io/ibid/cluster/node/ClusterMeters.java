package io.ibid.cluster.node;

import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.cluster.replica.ReplicaStatus.State;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The metrics of this server's part in the cluster. Thread-safe. */
final class ClusterMeters implements MeterBinder {
    private final CompositeMeterRegistry meters = new CompositeMeterRegistry();
    private final Map<ReplicaSlot, List<Meter>> ofReplicas = new ConcurrentHashMap<>();

    @Override
    public void bindTo(MeterRegistry registry) {
        meters.add(registry);
    }

    void add(Supplier<Number> servers, ClusterHealth health) {
        Gauge.builder("ibid.cluster.servers", servers)
                .description("Servers of the cluster at the last rebalance.")
                .register(meters);
        Gauge.builder("ibid.cluster.kafka.up", () -> health.kafkaError() == null ? 1 : 0)
                .description("1 if Kafka responded to the last check.")
                .register(meters);
    }

    /** Registers the metrics of a replica, unless they are registered already. */
    void add(ReplicaSlot slot) {
        ofReplicas.computeIfAbsent(
                slot,
                absent -> List.of(
                        gauge(slot, "leader", "1 if this server leads the database.", is(State.LEADING)),
                        gauge(slot, "term", "The offset of the latest leader's claim.", ReplicaStatus::term),
                        gauge(slot, "lag.records", "Records that the replica has yet to apply.", ReplicaStatus::lag),
                        gauge(
                                slot,
                                "replica.failed",
                                "1 if the replica has failed or diverged.",
                                is(State.FAILED, State.DIVERGED)),
                        FunctionCounter.builder(
                                        "ibid.cluster.object.store.failures", slot, ClusterMeters::objectFailures)
                                .description("Checkpoints and downloads of attachments that have failed.")
                                .tag("database", slot.database().id())
                                .register(meters)));
    }

    private static double objectFailures(ReplicaSlot slot) {
        ReplicaSlot.Open open = slot.open();
        return open == null ? 0 : (double) open.objects().failures();
    }

    void remove(ReplicaSlot slot) {
        List<Meter> removed = ofReplicas.remove(slot);
        if (removed != null) {
            removed.forEach(meters::remove);
        }
    }

    private Meter gauge(ReplicaSlot slot, String name, String description, ToLongFunction<ReplicaStatus> value) {
        return Gauge.builder("ibid.cluster." + name, () -> value.applyAsLong(slot.status()))
                .description(description)
                .tag("database", slot.database().id())
                .register(meters);
    }

    private static ToLongFunction<ReplicaStatus> is(State... states) {
        return status -> List.of(states).contains(status.state()) ? 1 : 0;
    }
}
