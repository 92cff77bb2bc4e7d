package io.ibid.core.sync.status;

import io.ibid.core.auth.Permissions;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.decision.OwnChanges;
import io.ibid.core.store.hidden.Suspension;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.image.LostCommits;
import io.ibid.core.store.image.LostCommits.LostRange;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.progress.PeerProgress;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.setaside.SetAsideList;
import io.ibid.core.sync.wire.SetAsideReason;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides at one moment which waits for a commit complete, and which fail. A wait fails if a remote peer has refused
 * work up to its commit, or if that commit's own work is gone. See docs/reference/delivery.md. Loop only.
 */
public final class CommitOutcomes {
    /** The state of a wait. */
    public sealed interface Outcome {
        /** The commit may still arrive without anybody's help. */
        record Waiting() implements Outcome {}

        record Arrived() implements Outcome {}

        record Failed(String message) implements Outcome {
            public IbidException exception() {
                return new IbidException(ErrorCode.SYNC_UNDELIVERED, message);
            }
        }
    }

    /**
     * @param mark the last commit that the remote peer has in spite of the refusal
     * @param commit the last one of the refused work
     */
    private record StandingRefusal(DocumentKey document, SetAsideReason reason, long mark, long commit) {}

    private static final Outcome WAITING = new Outcome.Waiting();

    private final SyncHost host;
    private final SyncStatus status;
    private final SortedMap<PeerKey, Session> sessions;

    // Read on first use, so that many waits cost little more than one.
    private final SortedMap<PeerKey, List<StandingRefusal>> refusals = new TreeMap<>();
    private @Nullable List<LostRange> lostRanges;
    private @Nullable Long plainlyWaitsAfter;

    /** @param sessions the open session of each remote peer that has one */
    CommitOutcomes(SyncHost host, SyncStatus status, SortedMap<PeerKey, Session> sessions) {
        this.host = host;
        this.status = status;
        this.sessions = sessions;
    }

    /** @param peerKey null for any server */
    public Outcome of(long commit, @Nullable String peerKey) {
        if (commit > plainlyWaitsAfter()) {
            return WAITING;
        }
        try (Published now = host.published()) {
            String loss = loss(now, commit);
            if (loss == null && status.hasArrived(commit, peerKey)) {
                return new Outcome.Arrived();
            }
            String cause = loss == null ? obstacle(now, commit, peerKey) : loss;
            return cause == null
                    ? WAITING
                    : new Outcome.Failed("The wait for commit " + commit + " has failed, because " + cause);
        }
    }

    /**
     * Returns a commit after which nothing has arrived and nothing can fail. An offline app may have thousands of waits,
     * and each of its commits asks for all of them.
     */
    private long plainlyWaitsAfter() {
        if (plainlyWaitsAfter == null) {
            try (Published now = host.published()) {
                boolean mayFail = !lostRanges(now).isEmpty()
                        || status.undelivered().mayHaveObstacle()
                        || host.peers().all().stream()
                                .anyMatch(peer -> !peer.setAside().outgoing().isEmpty());
                plainlyWaitsAfter = mayFail ? Long.MAX_VALUE : status.greatestSyncedCommit();
            }
        }
        return plainlyWaitsAfter;
    }

    // ---- work that is gone

    private List<LostRange> lostRanges(Published now) {
        if (lostRanges == null) {
            lostRanges = new ArrayList<>(LostCommits.of(now.image().snapshot()));
            lostRanges.addAll(lostByEarlierUsers(now));
        }
        return lostRanges;
    }

    private @Nullable String loss(Published now, long commit) {
        for (LostRange range : lostRanges(now).reversed()) {
            DocumentKey document = range.document();
            if (range.reason() == LostCommits.Reason.DAMAGED) {
                // Damage may also have destroyed the newest commits altogether.
                if (range.contains(commit) || commit > now.commitId()) {
                    return describeDamage(now);
                }
            } else if (range.contains(commit) && document == null) {
                return "the device has given up or lost undelivered work of many commits, and this may be one of them";
            } else if (range.contains(commit)
                    && document != null
                    && host.recentChanges().history().mayHaveChanged(document, commit)) {
                return range.reason() == LostCommits.Reason.ROLLED_BACK
                        ? "a restored server has lost the work on " + name(document) + ". See system:losses"
                        : "the app has given up its undelivered work on " + name(document);
            }
        }
        return null;
    }

    /** Returns the listed work that a server has lost, and that this device stores but its present login may not send. */
    private static List<LostRange> lostByEarlierUsers(Published now) {
        List<LostRange> ranges = new ArrayList<>();
        for (Value.Struct row : LossTable.rows(now.image().snapshot())) {
            if (row.get("reason").equals(Value.of(Loss.SERVER_ROLLBACK))
                    && row.get("collection") instanceof Value.Text(String collection)) {
                DocumentKey key = new DocumentKey(collection, DocumentId.of(row.get("document_id")));
                Record stored = now.record(key);
                long commit =
                        stored == null ? 0 : ChangeValue.of(now.image(), stored).lastOwnCommit(stored);
                if (commit > 0 && !LoginTable.presentPermissions(now.image()).mayWrite(collection, key.id())) {
                    ranges.add(new LostRange(LostCommits.Reason.ROLLED_BACK, 0, commit, key));
                }
            }
        }
        return ranges;
    }

    private static String describeDamage(Published now) {
        String example = LossTable.rows(now.image().snapshot()).stream()
                .filter(LossTable::namesDamagedWork)
                .max(Comparator.comparing(row -> row.get("was_undelivered").equals(Value.TRUE)))
                .map(row -> ", such as "
                        + name(new DocumentKey(
                                ((Value.Text) row.get("collection")).value(), DocumentId.of(row.get("document_id")))))
                .orElse("");
        return "damage may have destroyed undelivered work" + example + ". See system:losses";
    }

    // ---- work that needs a person

    private @Nullable String obstacle(Published now, long commit, @Nullable String peerKey) {
        List<PeerProgress> awaited = awaitedPeers(peerKey);
        for (PeerProgress peer : awaited) {
            List<StandingRefusal> standing = refusals.computeIfAbsent(peer.key(), key -> standingRefusals(now, peer));
            if (!standing.isEmpty() && standing.getFirst().mark() < commit) {
                StandingRefusal first = standing.getFirst();
                return name(first.document()) + " is refused (" + first.reason().label() + "): "
                        + first.reason().explanation() + ". Other documents still sync";
            }
            if (peer.setAside().outgoing().unlistedMark() < commit && !standing.isEmpty() && hasRetriedAll(peer)) {
                return "many documents are refused, such as "
                        + name(standing.getFirst().document()) + ". See system:undelivered";
            }
        }
        boolean awaitsServer = peerKey == null || awaited.stream().anyMatch(PeerProgress::isServer);
        Undelivered blob = awaitsServer ? status.undelivered().obstacle(now, commit) : null;
        return blob == null
                ? null
                : "an attachment of " + name(blob.document()) + " cannot be delivered (" + blob.reason()
                        + "). See system:undelivered";
    }

    /** The refusal of a server that is no longer in use does not count while another server is connected. */
    private List<PeerProgress> awaitedPeers(@Nullable String peerKey) {
        List<PeerProgress> awaited = host.peers().all().stream()
                .filter(peer -> peerKey == null
                        ? peer.isServer()
                        : peerKey.equals(peer.key().toString()))
                .toList();
        List<PeerProgress> connected = awaited.stream()
                .filter(peer -> sessions.containsKey(peer.key()))
                .toList();
        return connected.isEmpty() ? awaited : connected;
    }

    /**
     * Returns the refusals of the present user's work that no pending retry can end, by ascending mark. The list may be
     * outdated: the user may have got the right since, have changed the document again, or have left.
     */
    private List<StandingRefusal> standingRefusals(Published now, PeerProgress peer) {
        List<StandingRefusal> standing = new ArrayList<>();
        boolean hasRetried = hasRetriedAll(peer);
        Permissions permissions = LoginTable.presentPermissions(now.image());
        for (Map.Entry<DocumentKey, SetAsideList.Entry> listed :
                peer.setAside().outgoing().documents().entrySet()) {
            DocumentKey key = listed.getKey();
            SetAsideReason reason = listed.getValue().reason();
            Record work = hasRetried || isFinal(reason, key, permissions) ? presentUsersWork(now, key, peer) : null;
            if (work != null && (hasRetried || work.commit() <= peer.acknowledged())) {
                Suspension suspension = now.retained().suspension(now.retained().presentUser(), key);
                long mark =
                        Math.min(listed.getValue().mark(), suspension == null ? Long.MAX_VALUE : suspension.after());
                long commit = suspension == null ? work.commit() : suspension.upTo();
                standing.add(new StandingRefusal(key, reason, mark, commit));
            }
        }
        standing.sort(Comparator.comparingLong(StandingRefusal::mark).thenComparingLong(StandingRefusal::commit));
        return standing;
    }

    private boolean hasRetriedAll(PeerProgress peer) {
        Session session = sessions.get(peer.key());
        return session != null && session.isOpen() && session.sender().hasDeliveredAll();
    }

    private static boolean isFinal(SetAsideReason reason, DocumentKey key, Permissions permissions) {
        return switch (reason) {
            case TOO_LARGE, BOUNDS -> true;
            case PERMISSION -> !permissions.mayWrite(key.collection(), key.id());
            case CLOCK, MEMORY, UNKNOWN -> false;
        };
    }

    /** Returns the copy or the stored document that the remote peer lacks, or null. */
    private static @Nullable Record presentUsersWork(Published now, DocumentKey key, PeerProgress peer) {
        Record copy = now.retained().get(key);
        if (copy != null) {
            return copy;
        }
        Record stored = now.record(key);
        return stored == null
                        || peer.storeId().equals(now.origin(key))
                        || OwnChanges.areOfEarlierUsers(now.image(), stored)
                ? null
                : stored;
    }

    private static String name(DocumentKey document) {
        return "document " + document.id() + " in " + document.collection();
    }
}
