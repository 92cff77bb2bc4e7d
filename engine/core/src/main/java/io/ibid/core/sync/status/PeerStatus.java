package io.ibid.core.sync.status;

import io.ibid.core.env.PeerKey;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.Recipient;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.PeerProgress;
import io.ibid.core.sync.send.BacklogEstimate;
import io.ibid.core.sync.send.Sender;
import io.ibid.core.sync.send.SenderStatistics;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One remote peer at one moment, for {@code system:sync_peers} and {@code system:data_sync_info}. Its backlog is
 * counted only when a row is read, so a peer that is far behind costs nothing until then. Immutable.
 *
 * @param lastReceivedMs the wall time at which the last unit with content was applied; 0 for never
 * @param lanes the position of each outgoing lane, now or for the next session; empty if the peer's subscriptions are
 *     unknown, or if its session has sent everything
 * @param recipient the peer as its present or last session knows it; null if this process has had none
 * @param session null if no session is open
 */
record PeerStatus(
        PeerKey key,
        StoreId storeId,
        boolean isServer,
        String status,
        long syncedUpTo,
        long lastReceivedMs,
        Map<Priority, Long> lastReceivedMsByPriority,
        long sentBytes,
        long receivedBytes,
        String lastError,
        List<BacklogEstimate.Position> lanes,
        @Nullable Recipient recipient,
        @Nullable SessionCounters session) {

    /**
     * @param causalGaps the documents that arrived after a change that depends on them
     * @param refused the remote peer's changes that were refused, by reason
     */
    record SessionCounters(
            String transport,
            String address,
            BacklogEstimate unacknowledged,
            long causalGaps,
            Value.Struct refused,
            long withheldByScope,
            long withheldByPermission,
            long withheldBySubscription) {

        private static final Value.Struct NOTHING_REFUSED = countByReason(new Refusals());

        static SessionCounters of(Session session) {
            SenderStatistics sent = session.sender().statistics();
            Refusals refusals = session.receiver().refusals();
            return new SessionCounters(
                    session.link().transport(),
                    session.link().remoteAddress(),
                    new BacklogEstimate(sent.unacknowledgedDocuments(), sent.unacknowledgedBytes()),
                    session.receiver().causalGaps(),
                    refusals.isEmpty() ? NOTHING_REFUSED : countByReason(refusals),
                    sent.withheldByScope(),
                    sent.withheldByPermission(),
                    sent.withheldBySubscription());
        }

        private static Value.Struct countByReason(Refusals refusals) {
            Value.Struct.Builder counts = Value.Struct.builder();
            for (Refusals.Reason reason : Refusals.Reason.values()) {
                // Released programs know an object with the four other reasons.
                if (reason != Refusals.Reason.MEMORY || refusals.count(reason) > 0) {
                    counts.put(reason.name().toLowerCase(Locale.ROOT), Value.of(refusals.count(reason)));
                }
            }
            return counts.build();
        }
    }

    /** @param session the peer's open session, if it has one */
    static PeerStatus of(PeerProgress peer, @Nullable Session session, boolean isSyncRunning) {
        RemotePeer remote = session == null ? null : session.remote();
        return new PeerStatus(
                peer.key(),
                peer.storeId(),
                peer.isServer(),
                session != null ? "Connected" : isSyncRunning ? "Not Connected" : "Disabled",
                peer.syncedUpTo(),
                Math.max(
                        peer.lastReceivedMs(),
                        session == null ? 0 : session.receiver().lastContentWallMs()),
                peer.lastReceivedMsByPriority(),
                peer.sentBytes() + (session == null ? 0 : session.link().sentBytes()),
                peer.receivedBytes() + (session == null ? 0 : session.link().receivedBytes()),
                peer.lastError(),
                session == null ? resumePositions(peer) : lanesBehind(session.sender()),
                session == null || remote == null
                        ? peer.lastRecipient()
                        : new Recipient(remote, session.sender().queries()),
                session == null ? null : SessionCounters.of(session));
    }

    /**
     * Returns no lanes for a sender that is caught up. Its lanes do not move while it skips commits, and those commits
     * hold nothing for the peer.
     */
    private static List<BacklogEstimate.Position> lanesBehind(Sender sender) {
        return sender.isCaughtUp() ? List.of() : sender.positions();
    }

    private static List<BacklogEstimate.Position> resumePositions(PeerProgress peer) {
        return peer.resumePositions().stream()
                .map(lane -> new BacklogEstimate.Position(lane.collections(), lane.commit()))
                .toList();
    }

    /** This status with a synced commit of at most the given one. */
    PeerStatus heldAt(long commit) {
        return commit >= syncedUpTo
                ? this
                : new PeerStatus(
                        key,
                        storeId,
                        isServer,
                        status,
                        commit,
                        lastReceivedMs,
                        lastReceivedMsByPriority,
                        sentBytes,
                        receivedBytes,
                        lastError,
                        lanes,
                        recipient,
                        session);
    }

    /** @param priorities those that get an entry in {@code per_priority_status}, which is absent without any */
    Value.Struct dataSyncInfoRow(boolean inMilliseconds, Set<Priority> priorities) {
        Value.Struct.Builder documents = Value.Struct.builder().put("sync_session_status", Value.of(status));
        putProgress(documents, lastReceivedMs, inMilliseconds);
        if (!priorities.isEmpty()) {
            Value.Struct.Builder perPriority = Value.Struct.builder();
            for (Priority priority : priorities) {
                Value.Struct.Builder entry = Value.Struct.builder();
                putProgress(entry, lastReceivedMsByPriority.getOrDefault(priority, 0L), inMilliseconds);
                perPriority.put(priority.text(), entry.build());
            }
            documents.put("per_priority_status", perPriority.build());
        }
        return Value.Struct.builder()
                .put("_id", Value.of(key.toString()))
                .put("is_ditto_server", Value.of(isServer))
                .put("documents", documents.build())
                .build();
    }

    /** Our changes travel in one order, so the synced commit holds for every priority. */
    private void putProgress(Value.Struct.Builder fields, long receivedMs, boolean inMilliseconds) {
        fields.put("synced_up_to_local_commit_id", Value.of(syncedUpTo));
        if (receivedMs > 0) {
            fields.put("last_update_received_time", Value.of(inMilliseconds ? receivedMs : receivedMs / 1_000));
        }
    }

    /** Returns the row of {@code system:sync_peers}. */
    Value.Struct row(Published now, @Nullable BacklogEstimate backlog) {
        Value.Struct.Builder row = Value.Struct.builder()
                .put("_id", Value.of(key.toString()))
                .put("store_id", Value.of(storeId.toString()))
                .put("role", Value.of(isServer ? "server" : "peer"))
                .put("status", Value.of(status))
                .put("last_commit_acked", Value.of(syncedUpTo))
                .put("lag", lag(now, backlog))
                .put("sent", Value.of(sentBytes))
                .put("received", Value.of(receivedBytes))
                .put("last_error", lastError.isEmpty() ? Value.NULL : Value.of(lastError));
        if (session != null) {
            row.put("transport", Value.of(session.transport()))
                    .put("address", Value.of(session.address()))
                    .put("causal_gaps", Value.of(session.causalGaps()))
                    .put("refused", session.refused())
                    .put(
                            "withheld",
                            Value.Struct.builder()
                                    .put("scope", Value.of(session.withheldByScope()))
                                    .put("permission", Value.of(session.withheldByPermission()))
                                    .put("subscription", Value.of(session.withheldBySubscription()))
                                    .build());
        }
        return row.build();
    }

    private Value.Struct lag(Published now, @Nullable BacklogEstimate backlog) {
        Value.Struct.Builder lag =
                Value.Struct.builder().put("commits", Value.of(Math.max(0, now.commitId() - syncedUpTo)));
        if (backlog != null) {
            lag.put("documents", Value.of(backlog.documents())).put("bytes", Value.of(backlog.bytes()));
        }
        return lag.build();
    }
}
