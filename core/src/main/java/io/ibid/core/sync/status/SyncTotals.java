package io.ibid.core.sync.status;

import io.ibid.core.sync.peer.Traffic;
import io.ibid.core.sync.session.Session;
import java.util.Collection;

/**
 * Sync with all remote peers together, for metrics. Documents and bytes count from the opening of the database.
 *
 * @param sessions the open sessions
 * @param unacknowledgedDocuments sent in the open sessions, and not acknowledged yet
 * @param slowestCommit the lowest commit up to which a connected peer has acknowledged; {@code Long.MAX_VALUE} if none is connected
 */
public record SyncTotals(
        int sessions,
        long sentDocuments,
        long receivedDocuments,
        long sentBytes,
        long receivedBytes,
        long unacknowledgedDocuments,
        long slowestCommit) {

    static final SyncTotals NONE = new SyncTotals(0, 0, 0, 0, 0, 0, Long.MAX_VALUE);

    static SyncTotals of(Traffic traffic, Collection<Session> all) {
        long sentBytes = traffic.closedSentBytes();
        long receivedBytes = traffic.closedReceivedBytes();
        long unacknowledged = 0;
        long slowest = Long.MAX_VALUE;
        int open = 0;
        for (Session session : all) {
            if (session.wasOpened()) {
                sentBytes += session.link().sentBytes();
                receivedBytes += session.link().receivedBytes();
            }
            if (session.isOpen()) {
                open++;
                unacknowledged += session.sender().statistics().unacknowledgedDocuments();
                slowest = Math.min(slowest, session.progress().syncedUpTo());
            }
        }
        return new SyncTotals(
                open,
                traffic.sentDocuments(),
                traffic.receivedDocuments(),
                sentBytes,
                receivedBytes,
                unacknowledged,
                slowest);
    }
}
