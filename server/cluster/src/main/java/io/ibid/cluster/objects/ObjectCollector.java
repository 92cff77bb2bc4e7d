package io.ibid.cluster.objects;

import io.ibid.cluster.replica.ConfirmedSnapshot;
import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaStatus;
import java.time.Duration;

/**
 * Deletes unused attachments from the object store while this server leads. Once in each term it deletes what earlier
 * terms have left, and afterwards each blob as soon as its row is gone. This is safe even if the server was deposed
 * meanwhile. One run at a time.
 */
final class ObjectCollector implements Runnable {
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

    private final Replica replica;
    private final SharedAttachments attachments;
    private long searchedTerm = ConfirmedSnapshot.NOT_LEADING;

    ObjectCollector(Replica replica, SharedAttachments attachments) {
        this.replica = replica;
        this.attachments = attachments;
    }

    @Override
    public void run() {
        ReplicaStatus status = replica.status();
        if (status.state() != ReplicaStatus.State.LEADING) {
            return;
        }
        SharedAttachments.Releases releases = attachments.releases();
        if (status.term() == searchedTerm && releases.lastUploads().isEmpty()) {
            return;
        }
        try (ConfirmedSnapshot state = replica.confirmedSnapshot(SNAPSHOT_TIMEOUT)) {
            if (state.term() == ConfirmedSnapshot.NOT_LEADING) {
                return;
            }
            if (state.term() == searchedTerm) {
                attachments.collectReleased(state.snapshot(), state.term(), releases);
            } else {
                attachments.collectGarbage(state.snapshot(), state.term(), releases);
                searchedTerm = state.term();
            }
        }
    }
}
