package io.ibid.cluster.node;

import io.ibid.core.error.IbidException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes what dropped databases leave behind. The server that drops a database deletes its topic and objects. Every server does so again
 * a little later, and after each start, because that server may have died, or a paused leader may have made the brokers create the topic anew.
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

    DroppedDatabases(DataFolder data, Connection connection) {
        this.data = data;
        this.connection = connection;
    }

    /**
     * Deletes the folders of newly dropped databases, and purges what is due. One thread.
     *
     * @param dropped all topics that were ever dropped; their replicas on this server are closed
     */
    void cleanUp(Set<String> dropped) {
        if (dropped.size() > known.size()) {
            Set<String> fresh = new HashSet<>(dropped);
            fresh.removeAll(known);
            known.addAll(fresh);
            pending.add(new Purge(fresh, System.nanoTime() + PURGE_DELAY.toNanos()));
            try {
                data.delete(fresh);
            } catch (IbidException e) {
                LOG.error("Cannot delete the folder of a dropped database: {}", e.getMessage());
            }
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
            LOG.warn("What is left of a dropped database will be deleted later: {}", e.getMessage());
        }
    }
}
