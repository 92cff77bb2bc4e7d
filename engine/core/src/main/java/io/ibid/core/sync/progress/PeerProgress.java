package io.ibid.core.sync.progress;

import io.ibid.core.env.Link;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Randomness;
import io.ibid.core.relay.KnownPermits.KnownPermit;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.Recipient;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.setaside.SetAside;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.sync.wire.ContentHash;
import io.ibid.core.sync.wire.Message;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How far sync with one remote peer has come, in both directions: the commits of ours that it has, our resume token for
 * its commits, and the documents that are set aside. It outlives sessions. Two sessions share it while one of them is
 * half-open, so a session keeps its own working positions and reports the results here. Loop only.
 */
public final class PeerProgress {
    private static final long UNKNOWN_OFFSET = Long.MIN_VALUE;

    /** This limit exceeds the capacity of a list of set-aside documents. */
    private static final int SKIPPED_VERSIONS_MAX = 10_000;

    /**
     * The position of one outgoing lane.
     *
     * @param collections those that the lane carries; null for all user collections
     */
    public record LanePosition(@Nullable SortedSet<String> collections, long commit) {}

    private final PeerRegistry registry;
    private final PeerKey key;

    /** The store of the peer's latest HELLO. The positions below refer to it. */
    private StoreId storeId;

    private boolean isServer;

    // ---- outgoing

    /**
     * Our greatest commit that the peer has acknowledged. Documents at or below it may still be set aside. It only
     * grows for one store.
     */
    private long acknowledged;

    /** A server's acknowledgement as of an earlier process's last eviction, which a crash may have left ahead of the row. */
    private long acknowledgedAtEviction;

    /** Like {@link #acknowledged} and never greater, but a sign of a rollback takes it back. Not stored. */
    private long intact;

    /** As of the last RESUME. Not stored. */
    private ReceivedCommits received = ReceivedCommits.NONE;

    /** The time in the peer's last HELLO. */
    private long helloMs;

    /** Whether another RESUME without a token would show nothing new; see {@link #mayHaveRolledBack}. */
    private boolean hasResumedWithoutToken;

    /**
     * The commit up to which the peer has every document that the current filter lets through, except set-aside
     * documents. It is not stored, and is 0 while a backfill or a widened filter leaves older documents to send.
     */
    private long delivered;

    /** The positions of the lanes when the last session of this process closed; empty if unknown. */
    private List<LanePosition> lastLanes = List.of();

    /** The peer's login and subscriptions in that session; null if there was no session. */
    private @Nullable Recipient lastRecipient;

    /** Whether the last session of this process ended with nothing to send or to acknowledge. */
    private boolean wasCaughtUp;

    // ---- incoming; the resume token is in the registry's bounded cache

    /** The number of our last REFUSED to the peer, whether or not it arrived; 0 for none. */
    private long lastReport;

    /** The wall time of the last unit with content in a closed session; 0 for never. */
    private long lastReceivedMs;

    /** The wall time of the last unit with content for each priority. The map is replaced on change. Not stored. */
    private Map<Priority, Long> lastReceivedMsByPriority = Collections.emptyMap();

    /** How many sessions in a row have begun a reconciliation and received nothing by it. Not stored. */
    private int interruptedReconciliations;

    /**
     * The versions from this peer whose entries needed too much memory. The set is replaced on change. It is not
     * stored, since the next process may have a larger heap. A version that is missing here is requested again.
     */
    private Set<ContentHash> skippedVersions = Collections.emptySet();

    /** See {@link #shownPermits()}. Allocated on demand. */
    private @Nullable SortedMap<Long, List<KnownPermit>> shownPermits;

    /** See {@link #unconfirmedCommit()}. Not stored, since the next process reads the token of that commit. */
    private long unconfirmedCommit;

    /** Null unless a round is due or unfinished. */
    private @Nullable AntiEntropyRound antiEntropy;

    // ---- both directions

    private SetAside setAside = SetAside.NONE;

    /** The peer's wall clock minus our monotonic clock, as of its last HELLO. */
    private long clockOffsetMs = UNKNOWN_OFFSET;

    /** The wall time at which the peer was last in a session. Its expiry counts from then. */
    private long lastSeenMs;

    private String lastError = "";

    // The traffic of this process's closed sessions.
    private long sentBytes;
    private long receivedBytes;

    /** Creates the progress of a peer without a stored row. */
    PeerProgress(PeerRegistry registry, PeerKey key, StoreId storeId) {
        this.registry = registry;
        this.key = key;
        this.storeId = storeId;
    }

    static PeerProgress load(PeerRegistry registry, Acknowledgement row, Published opened) {
        PeerProgress progress = new PeerProgress(registry, PeerKey.of(row.peerKey()), row.storeId());
        progress.isServer = row.isServer();
        progress.acknowledged = row.commit();
        progress.acknowledgedAtEviction = row.isServer()
                ? Deliveries.acknowledgedAtEviction(opened.image().snapshot(), progress.key)
                : 0;
        progress.intact = row.commit();
        progress.setAside = SetAside.load(row, opened);
        progress.lastReceivedMs = row.lastReceivedMs();
        progress.lastSeenMs = row.lastMetMs();
        if (row.lastMetMs() == 0) {
            progress.lastSeenMs = registry.clock().wallMs();
            registry.markUnsaved(progress);
        }
        return progress;
    }

    /** Returns the row to store. */
    Acknowledgement row() {
        return new Acknowledgement(
                key.bytes(), storeId, isServer, acknowledged, lastReceivedMs, lastSeenMs, setAside.encode());
    }

    /** Queues the write of this progress now, instead of after the usual delay. */
    public void save() {
        registry.save();
    }

    // ---- sessions

    void onHello(RemotePeer remote) {
        if (!storeId.equals(remote.storeId())) {
            // The peer was restored, and may have lost documents that its former store had.
            storeId = remote.storeId();
            acknowledged = 0;
            acknowledgedAtEviction = 0;
            intact = 0;
            received = ReceivedCommits.NONE;
            delivered = 0;
            setSetAside(SetAside.NONE);
            antiEntropy = null;
        }
        boolean isNewServer = remote.isServer() && !isServer;
        isServer = remote.isServer();
        markSeen();
        if (isNewServer) {
            // From now on no tombstone may be purged before a server has it, even after a crash.
            save();
        }
    }

    /** Records the wall time in the peer's HELLO. */
    public void observeClock(long remoteWallMs) {
        helloMs = remoteWallMs;
        clockOffsetMs = remoteWallMs - registry.clock().monotonicMs();
        markSeen();
    }

    /** Records that the peer is in a session now. */
    public void markSeen() {
        if (clockOffsetMs != UNKNOWN_OFFSET) {
            setAside = setAside.withClock(registry.clock().monotonicMs() + clockOffsetMs);
        }
        lastSeenMs = registry.clock().wallMs();
        registry.markUnsaved(this);
        registry.onProgressChanged(this);
    }

    /** @param lastContentMs the wall time of the session's last unit with content; 0 for none */
    public void onSessionClosed(
            Link link, @Nullable Recipient recipient, List<LanePosition> lanes, long lastContentMs) {
        sentBytes += link.sentBytes();
        receivedBytes += link.receivedBytes();
        registry.traffic().countClosed(link);
        lastLanes = lanes;
        lastRecipient = recipient;
        lastReceivedMs = Math.max(lastReceivedMs, lastContentMs);
        markSeen();
    }

    public boolean wasCaughtUp() {
        return wasCaughtUp;
    }

    public void setWasCaughtUp(boolean isCaughtUp) {
        wasCaughtUp = isCaughtUp;
    }

    public void setLastError(String error) {
        lastError = error;
        registry.onStatusChanged(this);
    }

    /**
     * Returns whether the peer has been absent since the cutoff. Our clock may have been wrong at the last session, so
     * the peer's clock is consulted too, and a last session that lies in the future counts from now.
     */
    boolean checkExpired(long cutoffMs, long nowMs) {
        if (lastSeenMs > nowMs) {
            lastSeenMs = nowMs;
            registry.markUnsaved(this);
        }
        boolean isRecentByItsClock = setAside.clockMs() > cutoffMs && setAside.clockMs() <= nowMs;
        return lastSeenMs <= cutoffMs && !isRecentByItsClock;
    }

    // ---- outgoing

    /**
     * Records that the peer has our changes up to the commit. Ignores a half-open session with a store that a restore
     * has replaced.
     *
     * @param isDelivered whether the peer has all documents that it may have now, and not only those that an earlier
     *     filter let through
     */
    public void acknowledge(RemotePeer remote, long commit, boolean isDelivered) {
        if (commit < 0 || !key.equals(remote.peerKey())) {
            throw new AssertionError("cannot acknowledge commit " + commit + " of " + remote + " in " + this);
        }
        if (storeId.equals(remote.storeId())) {
            if (commit > acknowledged) {
                acknowledged = commit;
                registry.onAcknowledged();
            }
            if (commit > 0) {
                hasResumedWithoutToken = false;
            }
            intact = Math.max(intact, commit);
            delivered = isDelivered ? commit : 0;
            markSeen();
        }
    }

    /**
     * Notes the commit of a RESUME, and returns whether it is behind the remote peer's last acknowledgement. If several
     * RESUMEs in a row name no commit, only the first after an acknowledgement counts.
     */
    public boolean mayHaveRolledBack(long resumedCommit) {
        boolean isRepeated = resumedCommit == 0 && hasResumedWithoutToken;
        long expected = Math.max(acknowledged, acknowledgedAtEviction);
        hasResumedWithoutToken = resumedCommit == 0 && expected > 0;
        return resumedCommit < expected && !isRepeated;
    }

    /** Records that the peer may lack our commits after this one, until it acknowledges them again. */
    public void onRollback(long intactUpTo) {
        intact = Math.min(intact, intactUpTo);
    }

    /** Returns our greatest commit that the peer has acknowledged and shows no sign of having lost. */
    public long intactUpTo() {
        return intact;
    }

    /** @param commit that of the RESUME's token, or 0 if the token is not of our history */
    public void onResume(long commit) {
        received = received().upTo(commit).startingAt(helloMs);
    }

    public ReceivedCommits received() {
        return received.upTo(acknowledged);
    }

    /** Returns our greatest commit that the peer has acknowledged. It passes the documents that are set aside. */
    public long acknowledged() {
        return acknowledged;
    }

    /**
     * Returns the commit that users see as synced. Up to it, the peer has all our changes that it subscribes to and may
     * read.
     */
    public long syncedUpTo() {
        return Math.min(acknowledged, setAside.outgoing().leastMark());
    }

    /**
     * Returns the commit up to which the peer has confirmed to this process every document that is not listed as set
     * aside; 0 for none.
     */
    long deliveredUpTo() {
        return Math.min(delivered, setAside.outgoing().unlistedMark());
    }

    /**
     * Returns where the next session's lanes would start, given that unacknowledged changes are sent again. The list is
     * empty if the peer's subscriptions are unknown.
     */
    public List<LanePosition> resumePositions() {
        if (lastLanes.isEmpty() && isServer) {
            return List.of(new LanePosition(null, acknowledged)); // a server subscribes to everything
        }
        return lastLanes.stream()
                .map(lane -> new LanePosition(lane.collections(), Math.min(lane.commit(), acknowledged)))
                .toList();
    }

    public @Nullable Recipient lastRecipient() {
        return lastRecipient;
    }

    // ---- incoming

    /**
     * Returns our newest resume token for the store of this session's HELLO; null if there is none, or only on disk.
     */
    public @Nullable ResumeToken token(RemotePeer remote) {
        return registry.tokens().of(remote.storeId());
    }

    /** @param token must not be ahead of the durable data; null if the token is rejected or dropped */
    public void setToken(RemotePeer remote, @Nullable ResumeToken token) {
        if (token == null) {
            registry.tokens().invalidate(remote.storeId());
        } else {
            registry.tokens().put(remote.storeId(), token);
        }
    }

    /** Returns the number of our last REFUSED to the peer, whether or not it arrived; 0 for none. */
    public long lastReport() {
        return lastReport;
    }

    public void setLastReport(long report) {
        lastReport = report;
    }

    /**
     * Returns our last commit with changes of the peer that the storage has left unconfirmed; 0 for none. Such a commit
     * may take effect although the cached token ends before it, so that token cannot reveal that the peer has lost it.
     */
    public long unconfirmedCommit() {
        return unconfirmedCommit;
    }

    public void onUnconfirmed(long commit) {
        unconfirmedCommit = Math.max(unconfirmedCommit, commit);
    }

    public boolean isAntiEntropyDue() {
        return antiEntropy != null;
    }

    /** Returns the unfinished round, or begins one. Every session continues it, until {@link #endAntiEntropy}. */
    public AntiEntropyRound antiEntropy(Randomness randomness) {
        antiEntropy = antiEntropy == null ? new AntiEntropyRound(randomness) : antiEntropy;
        return antiEntropy;
    }

    public void endAntiEntropy() {
        antiEntropy = null;
    }

    public int interruptedReconciliations() {
        return interruptedReconciliations;
    }

    public void setInterruptedReconciliations(int sessions) {
        interruptedReconciliations = sessions;
    }

    // ---- documents that do not sync

    /**
     * Returns the permits that this process has sent to the peer, by signer. The peer may hold those signers' versions,
     * and so needs their renewals. The caller may change the map.
     */
    public SortedMap<Long, List<KnownPermit>> shownPermits() {
        if (shownPermits == null) {
            shownPermits = new TreeMap<>();
        }
        return shownPermits;
    }

    /** Returns an immutable set, which any thread may read. */
    public Set<ContentHash> skippedVersions() {
        return skippedVersions;
    }

    /** Remembers the versions of those entries that were {@linkplain Message.Entry#isSkipped skipped}. */
    public void noteSkipped(List<Message.Entry> entries) {
        for (Message.Entry entry : entries) {
            if (entry.isSkipped()) {
                Set<ContentHash> more =
                        new TreeSet<>(skippedVersions.size() < SKIPPED_VERSIONS_MAX ? skippedVersions : List.of());
                more.add(ContentHash.of(entry.key(), entry.delta().vv()));
                skippedVersions = more;
            }
        }
    }

    public SetAside setAside() {
        return setAside;
    }

    /** Replaces the set-aside documents. They are written to disk a moment later. */
    public void setSetAside(SetAside next) {
        if (!next.equals(setAside)) {
            setAside = next;
            registry.markUnsaved(this);
            registry.onSetAsideChanged(this);
        }
    }

    // ---- status

    public PeerKey key() {
        return key;
    }

    public StoreId storeId() {
        return storeId;
    }

    public boolean isServer() {
        return isServer;
    }

    public long lastSeenMs() {
        return lastSeenMs;
    }

    public long lastReceivedMs() {
        return lastReceivedMs;
    }

    public Map<Priority, Long> lastReceivedMsByPriority() {
        return lastReceivedMsByPriority;
    }

    /** Records that a unit has brought changes for subscriptions of these priorities. */
    public void noteReceived(Set<Priority> priorities, long wallMs) {
        Map<Priority, Long> times = new TreeMap<>(lastReceivedMsByPriority);
        priorities.forEach(priority -> times.put(priority, wallMs));
        lastReceivedMsByPriority = times;
    }

    public long sentBytes() {
        return sentBytes;
    }

    public long receivedBytes() {
        return receivedBytes;
    }

    /** The last error or, without one, why a document cannot be sent to the peer; empty if there is neither. */
    public String lastError() {
        return lastError.isEmpty() ? setAside.outgoing().describeFirst() : lastError;
    }

    /**
     * For example {@code server KEY store=ID acked=43 delivered=43 token=17 set-aside=1/0}; the last counts outgoing
     * and incoming documents.
     */
    @Override
    public String toString() {
        ResumeToken token = registry.tokens().of(storeId);
        return (isServer ? "server " : "peer ") + key + " store=" + storeId + " acked=" + acknowledged + " delivered="
                + delivered + " token=" + (token == null ? "none" : String.valueOf(token.commit())) + " set-aside="
                + setAside.outgoing().documents().size() + "/"
                + setAside.incoming().documents().size();
    }
}
