package io.ibid.cluster.node;

import io.ibid.cluster.control.ControlState;
import io.ibid.core.error.IbidException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes what dropped databases leave behind. The server that drops a database deletes its topic and objects. Every
 * server repeats the deletion a little later, and after each start, because the dropping server may have died, or a
 * paused leader may have made the brokers create the topic again.
 */
final class DroppedDatabases {
    private static final Logger LOG = LoggerFactory.getLogger(DroppedDatabases.class);
    /** Long enough for the other servers to close their replicas, which would report a missing topic as lost data. */
    private static final Duration PURGE_DELAY = Duration.ofSeconds(30);

    private record Purge(Set<String> topics, long dueNs) {}

    private final DataFolder data;
    private final Connection connection;
    private final Set<String> known = new HashSet<>();
    private final Deque<Purge> pending = new ArrayDeque<>();

    private int droppedCount;

    DroppedDatabases(DataFolder data, Connection connection) {
        this.data = data;
        this.connection = connection;
    }

    /**
     * Deletes the folders of newly dropped databases, and purges the topics that are due, including those that
     * recoveries have replaced. Confined to one thread.
     *
     * @param state the control state. This server must have closed the replicas of all topics that are no longer in it
     */
    void cleanUp(ControlState state) {
        Set<String> dropped = state.droppedTopics();
        if (dropped.size() > droppedCount) {
            droppedCount = dropped.size();
            try {
                data.delete(dropped);
            } catch (IbidException e) {
                LOG.error("Cannot delete the folder of a dropped database: {}", e.getMessage());
            }
        }
        Set<String> fresh = Stream.concat(dropped.stream(), state.recoveries().successors().keySet().stream())
                .filter(topic -> !known.contains(topic))
                .collect(Collectors.toSet());
        if (known.addAll(fresh)) {
            pending.add(new Purge(fresh, System.nanoTime() + PURGE_DELAY.toNanos()));
        }
        while (!pending.isEmpty() && System.nanoTime() - pending.getFirst().dueNs() >= 0) {
            purge(connection, pending.removeFirst().topics());
        }
    }

    /** Deletes topics and their objects. */
    static void purge(Connection connection, Set<String> topics) {
        try {
            topics.forEach(connection.objects()::drop);
            connection.topics().delete(topics);
        } catch (IbidException e) {
            LOG.warn(
                    "Deleting a dropped database's topics failed, and will be retried, at the latest when a server starts: {}",
                    e.getMessage());
        }
    }
}
