package io.ibid.core.sync.progress;

import io.ibid.core.env.Clock;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.StoredResumeToken;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.setaside.SetAside;
import io.ibid.core.sync.setaside.SetAsideIndex;
import io.ibid.core.sync.setaside.SetAsideList;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The {@link PeerProgress} of every known remote peer, connected or not. Loads, saves and expires them. Loop only. */
public final class PeerRegistry {
    private static final Logger log = Logs.of(PeerRegistry.class);

    private static final long PROMPT_SAVE_DELAY_MS = 500;

    private final Env env;
    private final Supplier<Published> published;
    private final Writer writer;
    private final ResumeTokenCache tokens;
    private final Runnable onStatusChanged;
    private final CoalescingTimer promptSave;
    private final SortedMap<PeerKey, PeerProgress> byKey = new TreeMap<>();

    /**
     * The same peers in a hash map. Each event of a session looks one up, and a search in a tree of thousands misses
     * the processor's cache at every level.
     */
    private final Map<PeerKey, PeerProgress> byHash = new LinkedHashMap<>();

    /** How many known peers have each store. More than one only if a folder was copied. */
    private final SortedMap<StoreId, Integer> peersByStore = new TreeMap<>();

    /** The peers whose status rows are out of date, including those that have expired. */
    private Set<PeerKey> staleStatus = new LinkedHashSet<>();

    /** The peers whose stored rows are out of date. */
    private final SortedMap<PeerKey, PeerProgress> unsaved = new TreeMap<>();

    private final SetAsideIndex setAside = new SetAsideIndex();
    private final Traffic traffic = new Traffic();

    /**
     * Whether a server has expired. Never reset, because tombstones could then be purged that no server has received.
     */
    private boolean hadServer;

    private boolean isSaveScheduled;
    private boolean savesAcknowledgementsPromptly;

    /** @param opened the store as it was opened */
    public PeerRegistry(
            Env env,
            Supplier<Published> published,
            Published opened,
            Writer writer,
            ResumeTokenCache tokens,
            Runnable onStatusChanged) {
        this.env = env;
        this.published = published;
        this.writer = writer;
        this.tokens = tokens;
        this.onStatusChanged = onStatusChanged;
        this.promptSave = new CoalescingTimer(env.timers(), this::save);
        for (Acknowledgement row : opened.acknowledgements()) {
            if (row.isFormerServer()) {
                hadServer = true;
            } else {
                PeerProgress peer = PeerProgress.load(this, row, opened);
                add(peer);
                setAside.put(peer.key(), peer.setAside());
            }
        }
    }

    /** Adds or updates a peer whose session was admitted. */
    public void register(RemotePeer remote) {
        PeerProgress known = byHash.get(remote.peerKey());
        PeerProgress peer = known == null ? add(new PeerProgress(this, remote.peerKey(), remote.storeId())) : known;
        countStore(peer.storeId(), -1);
        countStore(remote.storeId(), 1);
        peer.onHello(remote);
    }

    private PeerProgress add(PeerProgress peer) {
        byKey.put(peer.key(), peer);
        byHash.put(peer.key(), peer);
        countStore(peer.storeId(), 1);
        invalidateStatus(peer.key());
        return peer;
    }

    private void countStore(StoreId store, int change) {
        if (peersByStore.getOrDefault(store, 0) + change < 0) {
            throw new AssertionError("no known peer has the store " + store);
        }
        peersByStore.merge(store, change, (before, added) -> before + added == 0 ? null : before + added);
    }

    /** Returns whether a known peer with another key has the remote peer's store id. */
    public boolean isStoreTaken(RemotePeer remote) {
        PeerProgress known = byHash.get(remote.peerKey());
        int own = known != null && known.storeId().equals(remote.storeId()) ? 1 : 0;
        return peersByStore.getOrDefault(remote.storeId(), 0) > own;
    }

    public @Nullable PeerProgress find(PeerKey peer) {
        return byHash.get(peer);
    }

    /** The peer must be registered. */
    public PeerProgress get(RemotePeer remote) {
        PeerProgress peer = byHash.get(remote.peerKey());
        if (peer == null) {
            throw new AssertionError("remote peer " + remote.peerKey() + " is not registered");
        }
        return peer;
    }

    /** In the order of their keys. */
    public Collection<PeerProgress> all() {
        return Collections.unmodifiableCollection(byKey.values());
    }

    public Traffic traffic() {
        return traffic;
    }

    /** Any thread. */
    public SetAsideIndex setAside() {
        return setAside;
    }

    /** Updates the set-aside documents, because a commit may have evicted some or brought refused ones. */
    public void onCommit(Commit commit) {
        if (commit.evicts()) {
            // A release may be decided before its ACK is recorded, and then stores an older acknowledgement itself.
            save(PeerProgress::isServer);
        }
        if (commit.evicts() || commit.origin() != null) {
            forEachWithSetAside(peer -> peer.setSetAside(peer.setAside().after(commit, peer.storeId())));
        }
    }

    /**
     * Removes purged tombstones from the set-aside documents. A purge makes no commit, so {@link #onCommit} does not
     * see it.
     */
    public void onPurged(List<DocumentKey> tombstones) {
        forEachWithSetAside(peer -> peer.setSetAside(
                peer.setAside().withOutgoing(peer.setAside().outgoing().without(tombstones))));
    }

    /** After a change of user, the former user's copies no longer count as set aside. */
    public void dropGoneDocuments() {
        try (Published now = published.get()) {
            forEachWithSetAside(peer -> peer.setSetAside(
                    peer.setAside().withOutgoing(peer.setAside().outgoing().withoutGone(now))));
        }
    }

    private void forEachWithSetAside(Consumer<PeerProgress> action) {
        setAside.byPeer().keySet().forEach(key -> action.accept(Objects.requireNonNull(byHash.get(key))));
    }

    // ---- status rows

    /** Marks this peer's rows for the next refresh of the status. Does not schedule a refresh. */
    public void invalidateStatus(PeerKey peer) {
        staleStatus.add(peer);
    }

    public void invalidateAllStatus() {
        staleStatus.addAll(byKey.keySet());
    }

    /** Returns the peers that were invalidated since the last call. */
    public Set<PeerKey> takeStaleStatus() {
        Set<PeerKey> stale = staleStatus;
        staleStatus = new LinkedHashSet<>();
        return stale;
    }

    // ---- facts about all peers

    /**
     * Returns the commit up to which some server has confirmed, to this process, every change that goes to servers; 0
     * for none.
     */
    public long serverHas() {
        long commit = 0;
        for (PeerProgress peer : byKey.values()) {
            if (peer.isServer()) {
                commit = Math.max(commit, peer.deliveredUpTo());
            }
        }
        return commit;
    }

    /** Returns the documents that each server has refused, as of now. */
    public List<SetAsideList> refusedByServers() {
        return byKey.values().stream()
                .filter(PeerProgress::isServer)
                .map(peer -> peer.setAside().outgoing())
                .toList();
    }

    /**
     * @param deliveredUpTo the commit up to which all sessions have delivered everything
     * @param endsHere see {@link Deliveries#endsHere}
     */
    public Reaper.Guard purgeHorizon(long deliveredUpTo, SyncScopes scopes, Predicate<String> endsHere) {
        boolean hasServer = hadServer || byKey.values().stream().anyMatch(PeerProgress::isServer);
        return new PurgeHorizon(
                deliveredUpTo,
                hasServer ? serverHas() : PurgeHorizon.NO_SERVER,
                refusedByServers(),
                setAside,
                scopes,
                endsHere);
    }

    /** Returns whether the local wall clock is so far ahead of every remote peer's that nothing should expire by it. */
    public boolean doubtsClock() {
        long latestRemoteMs = 0;
        for (PeerProgress peer : byKey.values()) {
            latestRemoteMs = Math.max(latestRemoteMs, peer.setAside().clockMs());
        }
        return latestRemoteMs > 0
                && StoreThreshold.CLOCK_DOUBTED_AHEAD_MS.isExceededBy(
                        env.clock().wallMs() - latestRemoteMs);
    }

    // ---- expiry

    /**
     * Drops the progress and resume tokens of peers that have had no session for so long. If one returns, the two
     * reconcile.
     *
     * @param beforeRemoval gets each such peer
     */
    public void expire(long retentionMs, Consumer<PeerKey> beforeRemoval) {
        long nowMs = env.clock().wallMs();
        long cutoffMs = nowMs - retentionMs;
        List<SidePut> puts = new ArrayList<>();
        for (PeerProgress peer : List.copyOf(byKey.values())) {
            if (peer.checkExpired(cutoffMs, nowMs)) {
                beforeRemoval.accept(peer.key());
                remove(peer, puts);
            }
        }
        expireTokens(cutoffMs, puts);
        write(puts);
        save();
        onStatusChanged.run();
    }

    /** Expires one peer now. It must have no session. */
    public void expire(PeerProgress peer) {
        List<SidePut> puts = new ArrayList<>();
        remove(peer, puts);
        if (!peersByStore.containsKey(peer.storeId())) {
            tokens.remove(peer.storeId());
            puts.add(SidePut.token(peer.storeId(), null));
        }
        write(puts);
        onStatusChanged.run();
    }

    private void remove(PeerProgress peer, List<SidePut> puts) {
        byKey.remove(peer.key());
        byHash.remove(peer.key());
        countStore(peer.storeId(), -1);
        invalidateStatus(peer.key());
        setAside.put(peer.key(), SetAside.NONE);
        dropRepairs(peer.storeId());
        puts.add(Acknowledgement.removal(peer.key().bytes()));
        puts.add(Acknowledgement.refusalReport(peer.key().bytes(), 0));
        if (peer.isServer()) {
            hadServer = true;
            puts.add(Acknowledgement.formerServer().put());
        }
    }

    /** Drops the repairs for an expired store, page by page. If it returns, reconciliation updates what it subscribes to. */
    private void dropRepairs(StoreId store) {
        if (peersByStore.containsKey(store)) {
            return;
        }
        int pageSize = StoreThreshold.QUEUED_REPAIR_DOCUMENTS.intValue();
        List<DocumentKey> page = new ArrayList<>();
        writer.submit(
                head -> {
                    page.addAll(head.repairs(store, pageSize));
                    return page.isEmpty() ? Change.NOTHING : head.removeRepairs(store, page);
                },
                decided -> {
                    if (decided instanceof Decided.Failed(Throwable cause)) {
                        log.warn("Dropping the repairs for the expired store {} failed: {}", store, cause.getMessage());
                    } else if (page.size() >= pageSize) {
                        dropRepairs(store);
                    }
                });
    }

    /** Drops old tokens of stores that no known peer has, which includes the former stores of restored peers. */
    private void expireTokens(long cutoffMs, List<SidePut> puts) {

        try (Published now = published.get()) {
            now.tokens().forEach((store, token) -> {
                if (!peersByStore.containsKey(store) && lastAntiEntropyMs(token) <= cutoffMs) {
                    tokens.remove(store);
                    dropRepairs(store);
                    puts.add(SidePut.token(store, null));
                }
            });
        }
    }

    /** Anti-entropy runs daily while a sender is connected, so its time shows a token's age. */
    private static long lastAntiEntropyMs(StoredResumeToken token) {
        try {
            return ResumeToken.decode(token.bytes()).comparedMs();
        } catch (MalformedException unreadable) {
            return 0; // useless, so it expires
        }
    }

    // ---- saving

    /**
     * Saves each acknowledgement within a moment, for a process that usually ends without closing its database, such as
     * a web page. After a restart, the changes since the last stored acknowledgement count as undelivered until the
     * next session.
     */
    public void saveAcknowledgementsPromptly() {
        savesAcknowledgementsPromptly = true;
    }

    /** Queues the write of all progress that has changed. */
    public void save() {
        isSaveScheduled = false;
        save(any -> true);
    }

    private void save(Predicate<PeerProgress> isDue) {
        unsaved.values().removeIf(peer -> find(peer.key()) != peer); // the peer has expired
        List<PeerProgress> due = unsaved.values().stream().filter(isDue).toList();
        unsaved.values().removeIf(isDue);
        write(due.stream().map(peer -> peer.row().put()).toList());
    }

    private void write(List<SidePut> puts) {
        if (!puts.isEmpty()) {
            writer.submit(head -> head.sidePutsOnly(puts), ignored -> {});
        }
    }

    // ---- for PeerProgress

    void markUnsaved(PeerProgress peer) {
        unsaved.put(peer.key(), peer);
    }

    void onProgressChanged(PeerProgress peer) {
        if (!isSaveScheduled) {
            env.timers().after(SyncThreshold.PEER_STATE_SAVE_MS.startTimer(), () -> {
                SyncThreshold.PEER_STATE_SAVE_MS.expired();
                save();
            });
            isSaveScheduled = true;
        }
        onStatusChanged(peer);
    }

    void onAcknowledged() {
        if (savesAcknowledgementsPromptly) {
            promptSave.schedule(PROMPT_SAVE_DELAY_MS);
        }
    }

    void onSetAsideChanged(PeerProgress peer) {
        setAside.update(peer.key(), peer.setAside());
        promptSave.schedule(PROMPT_SAVE_DELAY_MS);
        onStatusChanged(peer);
    }

    void onStatusChanged(PeerProgress peer) {
        invalidateStatus(peer.key());
        onStatusChanged.run();
    }

    Clock clock() {
        return env.clock();
    }

    ResumeTokenCache tokens() {
        return tokens;
    }

    /**
     * Decides which tombstones may be purged without a remote peer missing the deletion. A store with a server keeps a
     * tombstone until a server has it, and every store keeps it until its open sessions have delivered it. Any thread.
     *
     * @param delivered the commit up to which all sessions had delivered everything when this was created
     * @param serverHas the commit up to which a server had everything then, or {@link #NO_SERVER}
     */
    private record PurgeHorizon(
            long delivered,
            long serverHas,
            List<SetAsideList> refusedByServers,
            SetAsideIndex setAside,
            SyncScopes scopes,
            Predicate<String> endsHere)
            implements Reaper.Guard {
        /** In place of a server's commit: this store has never connected to a server. */
        static final long NO_SERVER = Long.MAX_VALUE;

        @Override
        public boolean mayPurge(DocumentKey key, long commit) {
            boolean awaitsServer =
                    serverHas < commit && !endsHere.test(key.collection()) && !isWithheld(key.collection());
            return delivered >= commit
                    && !setAside.isRefusedForClock(key)
                    && refusedByServers.stream().noneMatch(list -> list.contains(key))
                    && (!awaitsServer || Ablation.PURGE_BEFORE_DELIVERY.isOn());
        }

        @Override
        public boolean isWithheld(String collection) {
            return serverHas != NO_SERVER
                    && !endsHere.test(collection)
                    && !scopes.of(collection).admits(true)
                    && !Ablation.WITHHELD_COUNTS_AS_DELIVERED.isOn();
        }
    }
}
