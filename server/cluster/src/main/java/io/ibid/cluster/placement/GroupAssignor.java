package io.ibid.cluster.placement;

import io.ibid.cluster.ClusterKey;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Configurable;
import org.jspecify.annotations.Nullable;

/**
 * Carries sealed reports and assignments as the user data of Kafka's group protocol, and assigns no partitions. It is
 * public because the consumer creates it by reflection.
 */
public final class GroupAssignor implements ConsumerPartitionAssignor, Configurable {
    /** The entry of the consumer's configuration that holds the {@link Membership}. */
    static final String MEMBERSHIP = "ibid.membership";

    private static final String REPORT = "placement report";
    private static final String ASSIGNMENT = "placement assignment";

    private @Nullable Membership membership;

    @Override
    public void configure(Map<String, ?> config) {
        membership = (Membership) config.get(MEMBERSHIP);
    }

    @Override
    public String name() {
        return "ibid";
    }

    @Override
    public ByteBuffer subscriptionUserData(Set<String> topics) {
        return ByteBuffer.wrap(key().seal(REPORT, membership().report().encode()));
    }

    /** Runs on one server of the group. A consumer without the cluster key is ignored. */
    @Override
    public GroupAssignment assign(Cluster metadata, GroupSubscription group) {
        Map<String, Assignment> assignments = new HashMap<>();
        SortedMap<String, Report> reports = new TreeMap<>();
        group.groupSubscription().forEach((consumer, subscription) -> {
            assignments.put(consumer, new Assignment(List.of()));
            open(REPORT, subscription.userData(), Report::decode).ifPresent(report -> reports.put(consumer, report));
        });
        List<ServerInfo> servers = reports.values().stream().map(Report::server).toList();
        Map<String, Integer> leaders = Placement.assign(List.copyOf(reports.values()));
        int index = 0;
        for (String consumer : reports.keySet()) {
            byte[] sealed = key().seal(ASSIGNMENT, new RebalanceAssignment(servers, leaders, index++).encode());
            assignments.put(consumer, new Assignment(List.of(), ByteBuffer.wrap(sealed)));
        }
        return new GroupAssignment(assignments);
    }

    @Override
    public void onAssignment(Assignment assignment, ConsumerGroupMetadata metadata) {
        open(ASSIGNMENT, assignment.userData(), RebalanceAssignment::decode).ifPresent(membership()::onShare);
    }

    private <T> Optional<T> open(String purpose, @Nullable ByteBuffer userData, Function<byte[], T> decoder) {
        if (userData == null) {
            return Optional.empty();
        }
        byte[] sealed = new byte[userData.remaining()];
        userData.duplicate().get(sealed);
        return key().open(purpose, sealed).map(decoder);
    }

    private ClusterKey key() {
        return membership().key();
    }

    private Membership membership() {
        return Objects.requireNonNull(membership, "the assignor was not configured");
    }
}
