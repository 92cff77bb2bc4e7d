package io.ibid.core.sync.status;

import io.ibid.core.store.read.SyncReads;
import io.ibid.core.sync.progress.Traffic;
import io.ibid.core.sync.session.Session;
import java.util.Collection;

/**
 * Sync with all remote peers together, for metrics. Documents and bytes count from the opening of the database.
 *
 * @param sessions the open sessions
 * @param readRecords see {@link io.ibid.core.store.read.SyncReads}
 * @param unacknowledgedDocuments sent in the open sessions, and not acknowledged yet
 * @param slowestCommit the lowest commit up to which a connected peer has acknowledged; {@code Long.MAX_VALUE} if none
 *     is connected
 */
public record SyncTotals(
        int sessions,
        long sentDocuments,
        long receivedDocuments,
        long sentBytes,
        long receivedBytes,
        long readRecords,
        long unacknowledgedDocuments,
        long slowestCommit) {

    /** All documents, and the bytes of the sessions that have closed. */
    static SyncTotals of(Traffic traffic) {
        return new SyncTotals(
                0,
                traffic.sentDocuments(),
                traffic.receivedDocuments(),
                traffic.closedSentBytes(),
                traffic.closedReceivedBytes(),
                0,
                0,
                Long.MAX_VALUE);
    }

    /** Returns the share of sessions that have not closed. */
    static SyncTotals of(Collection<Session> sessions) {
        long sentBytes = 0;
        long receivedBytes = 0;
        long unacknowledged = 0;
        long slowest = Long.MAX_VALUE;
        int open = 0;
        for (Session session : sessions) {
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
        return new SyncTotals(open, 0, 0, sentBytes, receivedBytes, 0, unacknowledged, slowest);
    }

    static SyncTotals of(SyncReads reads) {
        return new SyncTotals(0, 0, 0, 0, 0, reads.total(), 0, Long.MAX_VALUE);
    }

    SyncTotals plus(SyncTotals other) {
        return new SyncTotals(
                sessions + other.sessions,
                sentDocuments + other.sentDocuments,
                receivedDocuments + other.receivedDocuments,
                sentBytes + other.sentBytes,
                receivedBytes + other.receivedBytes,
                readRecords + other.readRecords,
                unacknowledgedDocuments + other.unacknowledgedDocuments,
                Math.min(slowestCommit, other.slowestCommit));
    }
}
