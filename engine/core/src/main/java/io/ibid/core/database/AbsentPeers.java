package io.ibid.core.database;

import io.ibid.core.attachment.store.UnreferencedBlobs;
import io.ibid.core.env.Logs;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Grace;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Tells a server which unreferenced blobs an absent peer may still refer to, because its offline edit can bring the
 * document back. Loop only.
 */
final class AbsentPeers {
    private static final Logger LOG = Logs.of(AbsentPeers.class);

    private static final String NAMESPACE = "attachments";
    private static final String NAME = "peers_expired_at_commit";
    private static final long WAIT_MAX_MS = 730 * 24 * 3_600_000L;
    private static final long NO_EXPIRY = -1;

    private final Database database;

    /** The last commit at which a peer has expired. The server cannot tell whether such a peer has returned. */
    private long expiredAtCommit;

    /** When each known peer was last seen, as of the previous search. A peer that has just returned may still be uploading. */
    private TreeSet<Long> formerlySeenMs;

    AbsentPeers(Database database) {
        this.database = database;
        this.expiredAtCommit =
                database.localState().get(NAMESPACE, NAME) instanceof Value.Int(long commit) ? commit : NO_EXPIRY;
        this.formerlySeenMs = lastSeenMs();
    }

    void onPeersExpired() {
        try (Published now = database.published()) {
            if (BlobTable.heads(now.image().snapshot(), null, 1).isEmpty()) {
                return;
            }
            expiredAtCommit = now.commitId();
        }
        database.localState()
                .update(new LocalState.Update().put(NAMESPACE, NAME, Value.of(expiredAtCommit)), failure -> {
                    if (failure != null) {
                        LOG.warn(
                                "Cannot store which attachments the expired peers may refer to: {}",
                                failure.getMessage());
                    }
                });
    }

    /** Returns the test for the search that begins now. Any thread may apply it. */
    UnreferencedBlobs.Awaited beginSearch() {
        database.sync().markPeersSeen();
        TreeSet<Long> seenMs = formerlySeenMs;
        formerlySeenMs = lastSeenMs();
        seenMs.addAll(formerlySeenMs);
        long upToCommit = expiredAtCommit;
        long nowMs = database.clock().wallMs();
        return (commit, grace) -> nowMs - grace.unreferencedSinceMs() < WAIT_MAX_MS
                && (commit <= upToCommit || hasLeftWhileReferenced(seenMs, grace));
    }

    private static boolean hasLeftWhileReferenced(TreeSet<Long> seenMs, Grace grace) {
        Long leftMs = seenMs.ceiling(grace.uploadedAtMs());
        return leftMs != null && leftMs < grace.unreferencedSinceMs();
    }

    private TreeSet<Long> lastSeenMs() {
        TreeSet<Long> times = new TreeSet<>();
        database.sync().peers().all().forEach(peer -> times.add(peer.lastSeenMs()));
        return times;
    }
}
