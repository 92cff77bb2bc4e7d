package io.ibid.core.sync;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Writer;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.SetAside;
import io.ibid.core.sync.peer.SetAsideList;
import io.ibid.core.sync.peer.StoredTokens;
import io.ibid.core.sync.receive.Receiver;
import io.ibid.core.sync.send.BacklogEstimate;
import io.ibid.core.sync.send.Sender;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.shared.SetAsideLedger;
import io.ibid.core.sync.shared.TokenCache;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.SetAsideReason;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What is known of every partner, connected or not, and the status rows made of it. The rows are made anew on the loop a moment after
 * something has changed, and are read by any thread. Loop only, except the rows.
 */
final class PeerRegistry {
    private static final Logger log = Logs.of(PeerRegistry.class);

    private static final long ROWS_AFTER_MS = 50;
    private static final long SET_ASIDE_SAVE_AFTER_MS = 500;

    private final Env env;
    private final Supplier<Published> published;
    private final Supplier<StatusRows.Input> input;
    private final Writer writer;
    private final Degradations degradations;
    private final MisdatedDocuments misdated;
    private final SortedMap<PeerKey, Known> byKey = new TreeMap<>();
    private volatile StatusRows rows = StatusRows.NONE;
    private volatile boolean tellsMilliseconds;
    /** Whether there was a server whose row is gone. */
    private boolean hadServer;

    private boolean rowsScheduled;
    private boolean saveScheduled;
    private boolean isSetAsideSaveScheduled;

    /** One partner, now or earlier. */
    static final class Known {
        final PeerKey key;
        StoreId storeId;
        boolean isServer;
        /** It passes the documents that are set aside. */
        long acknowledged;

        /** What it has acknowledged to this process, and has all of but for the documents that are listed as set aside. */
        long anchored;

        SetAside setAside = SetAside.NONE;

        /** Its wall clock minus our monotonic clock, as of its last HELLO. */
        long clockOffsetMs = Long.MIN_VALUE;

        /** The number of our last REFUSED to it. */
        long lastReport;

        long lastReceivedMs;
        /** When it was last heard of in a session; what is known of it is kept for a while from then on. */
        long lastMetMs;

        String lastError = "";
        /** Where it stood when its last session of this process ended; none when that is not known. */
        List<BacklogEstimate.Place> lastPlaces = List.of();
        /** Bytes of the sessions of this process that have ended. */
        long sentBytes;

        long receivedBytes;
        boolean isUnsaved;

        Known(PeerKey key, StoreId storeId, boolean isServer) {
            this.key = key;
            this.storeId = storeId;
            this.isServer = isServer;
        }

        /** The commit up to which it has all our changes that it wants and may have. */
        long synced() {
            return Math.min(acknowledged, setAside.outgoing().leastMark());
        }

        /** Its last error; without one, why it lacks a document of ours. */
        String shownError() {
            return lastError.isEmpty() ? complaint(setAside.outgoing()) : lastError;
        }
    }

    /** @param published the newest durable state; each call's result is closed here; asked by any thread */
    PeerRegistry(
            Env env,
            Supplier<Published> published,
            Published opened,
            Degradations degradations,
            Supplier<StatusRows.Input> input,
            Writer writer) {
        this.env = env;
        this.published = published;
        this.input = input;
        this.writer = writer;
        this.degradations = degradations;
        this.misdated = new MisdatedDocuments(env, published, writer, degradations, this::isUnshared);
        for (Acknowledgement row : opened.acknowledgements()) {
            if (row.isFormerServer()) {
                hadServer = true;
                continue;
            }
            Known known = new Known(PeerKey.of(row.peerKey()), row.storeId(), row.isServer());
            known.acknowledged = row.commit();
            known.lastReport = Acknowledgement.lastRefusalReport(opened.image(), row.peerKey());
            known.setAside = restore(row, opened);
            degradations.put(known.key, known.setAside);
            known.lastReceivedMs = row.lastReceivedMs();
            known.isUnsaved = row.lastMetMs() == 0;
            known.lastMetMs = known.isUnsaved ? env.clock().wallMs() : row.lastMetMs();
            byKey.put(known.key, known);
        }
    }

    /** The row may be older than the documents: some of those that it lists may have been evicted since. */
    private static SetAside restore(Acknowledgement row, Published opened) {
        SetAside saved;
        try {
            saved = SetAside.decode(row);
        } catch (MalformedException e) {
            log.warn(
                    "the documents set aside for {} cannot be read, so the next session compares all documents: {}",
                    PeerKey.of(row.peerKey()),
                    e.getMessage());
            return SetAside.NONE.withOutgoing(SetAsideList.EMPTY.withUnlisted(0));
        }
        SetAsideList outgoing = saved.outgoing();
        return saved.withOutgoing(outgoing.without(outgoing.documents().keySet().stream()
                .filter(key -> outgoing.isGone(key, opened))
                .toList()));
    }

    private Known newcomer(RemotePeer partner) {
        Known known = new Known(partner.peerKey(), partner.storeId(), false);
        try (Published now = published.get()) {
            // A crash may have lost its row, but not this number.
            known.lastReport = Acknowledgement.lastRefusalReport(now.image(), known.key.bytes());
        }
        return known;
    }

    /** The store that the peer had when it last connected; null for an unknown peer. */
    @Nullable
    StoreId storeOf(PeerKey peer) {
        Known known = byKey.get(peer);
        return known == null ? null : known.storeId;
    }

    void met(RemotePeer partner) {
        Known known = byKey.computeIfAbsent(partner.peerKey(), key -> newcomer(partner));
        if (!known.storeId.equals(partner.storeId())) {
            // Another store: what the one before had says nothing about it.
            known.storeId = partner.storeId();
            known.acknowledged = 0;
            update(known, SetAside.NONE);
        }
        boolean isNewServer = partner.isServer() && !known.isServer;
        known.isServer = partner.isServer();
        touched(known);
        if (isNewServer) {
            // Written at once: from now on no deletion is forgotten before a server has it.
            save();
        }
    }

    /** @param isAll whether it really has all that it may have now, not only what an earlier filter let through */
    void acknowledged(RemotePeer partner, long commit, boolean isAll) {
        Known known = of(partner);
        if (!known.storeId.equals(partner.storeId())) {
            return; // a half-open session with the store that a restore has replaced
        }
        known.acknowledged = Math.max(known.acknowledged, commit);
        known.anchored = isAll ? commit : 0;
        touched(known);
    }

    // ---- documents that do not sync

    SetAsideLedger ledger(RemotePeer partner) {
        Known known = of(partner);
        return new SetAsideLedger() {
            @Override
            public SetAside current() {
                return known.setAside;
            }

            @Override
            public void update(SetAside next) {
                PeerRegistry.this.update(known, next);
            }

            @Override
            public void save() {
                PeerRegistry.this.save();
            }

            @Override
            public long acknowledged() {
                return known.acknowledged;
            }

            @Override
            public long lastReport() {
                return known.lastReport;
            }

            @Override
            public void setLastReport(long report) {
                known.lastReport = report;
            }

            @Override
            public void clockShows(long wallMs) {
                known.clockOffsetMs = wallMs - env.clock().monotonicMs();
                touched(known);
            }

            @Override
            public void refusedAsMisdated(List<Message.Refusal> refusals) {
                misdated.refused(refusals);
            }
        };
    }

    private void update(Known known, SetAside next) {
        if (next.equals(known.setAside)) {
            return;
        }
        if (known.setAside.outgoing().documents().isEmpty()
                && !next.outgoing().documents().isEmpty()) {
            log.warn(
                    "{}: {}. system:sync_degradations lists all such documents", known.key, complaint(next.outgoing()));
        }
        known.setAside = next;
        known.isUnsaved = true;
        degradations.put(known.key, next);
        if (!isSetAsideSaveScheduled) {
            isSetAsideSaveScheduled = true;
            env.timers().after(SET_ASIDE_SAVE_AFTER_MS, () -> {
                isSetAsideSaveScheduled = false;
                save();
            });
        }
        changed();
    }

    /** Names the first document of the list; empty when there is none. */
    private static String complaint(SetAsideList outgoing) {
        Map.Entry<DocumentKey, SetAsideList.Entry> first = outgoing.documents().firstEntry();
        return first == null
                ? ""
                : "document " + first.getKey().id() + " in " + first.getKey().collection() + " cannot be sent: "
                        + first.getValue().reason().explanation();
    }

    /**
     * Whether no remote peer can have the changes of a document that were refused for their timestamps: each peer has refused them too,
     * has had a clock by which it must refuse them, or has been away since before they were written.
     */
    private boolean isUnshared(DocumentKey key, long hlc) {
        long unchangedUpTo = Long.MAX_VALUE;
        List<Known> others = new ArrayList<>();
        for (Known known : byKey.values()) {
            SetAsideList.Entry entry = known.setAside.outgoing().documents().get(key);
            if (entry != null && entry.reason() == SetAsideReason.CLOCK) {
                unchangedUpTo = Math.min(unchangedUpTo, entry.mark());
            } else if (HybridClock.milliseconds(hlc) <= known.setAside.clockMs() + HybridClock.HARD_BOUND_MS) {
                others.add(known);
            }
        }
        for (Known other : others) {
            if (other.acknowledged > unchangedUpTo || isConnected(other)) {
                return false;
            }
        }
        return true;
    }

    private boolean isConnected(Known known) {
        return input.get().sessions().stream()
                .anyMatch(session ->
                        session.isConnected() && session.greeted().peerKey().equals(known.key));
    }

    /** A commit was published. It may have evicted listed documents, or brought what was refused. */
    void onCommit(Commit commit) {
        if (commit.evicts() || commit.origin() != null) {
            degradations.byPeer().keySet().forEach(key -> {
                Known known = Objects.requireNonNull(byKey.get(key));
                update(known, known.setAside.after(commit, known.storeId));
            });
        }
        changed();
    }

    /** Tombstones were purged, which makes no commit. */
    void purged(List<DocumentKey> keys) {
        degradations.byPeer().keySet().forEach(key -> {
            Known known = Objects.requireNonNull(byKey.get(key));
            update(known, known.setAside.withOutgoing(known.setAside.outgoing().without(keys)));
        });
    }

    // ---- what may be forgotten

    /** Whether the wall clock is so far ahead of all that remote peers have shown that it is probably wrong. */
    boolean doubtsClock() {
        long shownMs = byKey.values().stream()
                .mapToLong(known -> known.setAside.clockMs())
                .max()
                .orElse(0);
        return shownMs > 0
                && StoreThreshold.CLOCK_DOUBTED_AHEAD_MS.isExceededBy(
                        env.clock().wallMs() - shownMs);
    }

    /** What {@link #serverHas} says, but the greatest number where no server was ever met: then nothing waits for one. */
    long anchor() {
        boolean hasServer = hadServer || byKey.values().stream().anyMatch(known -> known.isServer);
        return hasServer ? serverHas() : Long.MAX_VALUE;
    }

    /** Up to which commit some server has everything, as far as it has told this process; 0 for none. */
    long serverHas() {
        return byKey.values().stream()
                .filter(known -> known.isServer)
                .mapToLong(known ->
                        Math.min(known.anchored, known.setAside.outgoing().unlistedMark()))
                .max()
                .orElse(0);
    }

    void failed(RemotePeer partner, String error) {
        Known known = byKey.get(partner.peerKey());
        if (known != null) {
            known.lastError = error;
            changed();
        }
    }

    void left(Session session) {
        changed();
        Receiver receive = session.receive();
        RemotePeer partner = session.partner();
        if (receive != null && partner != null) {
            Known known = of(partner);
            known.lastReceivedMs = Math.max(known.lastReceivedMs, receive.lastContentWallMs());
            known.sentBytes += session.link().sentBytes();
            known.receivedBytes += session.link().receivedBytes();
            Sender supply = session.supply();
            known.lastPlaces = supply == null ? List.of() : supply.places();
            touched(known);
        }
    }

    private Known of(RemotePeer partner) {
        Known known = byKey.get(partner.peerKey());
        if (known == null) {
            throw new AssertionError("a partner that was never met: " + partner.peerKey());
        }
        return known;
    }

    private void touched(Known known) {
        known.setAside = known.setAside.withClock(env.clock().monotonicMs() + known.clockOffsetMs);
        known.lastMetMs = env.clock().wallMs();
        known.isUnsaved = true;
        if (!saveScheduled) {
            saveScheduled = true;
            env.timers().after(SyncThreshold.PEER_STATE_SAVE_MS.startTimer(), () -> {
                SyncThreshold.PEER_STATE_SAVE_MS.expired();
                save();
            });
        }
        changed();
    }

    /**
     * Forgets whoever was in no session for so long, and where we stood with it: should it come back, both compare what they have. Only that
     * there was a server is never forgotten, for without it deletions would be that no server has heard of.
     */
    void forget(long keptMs, TokenCache tokens) {
        input.get().sessions().stream()
                .filter(session -> session.receive() != null)
                .forEach(session -> touched(of(session.greeted())));
        long nowMs = env.clock().wallMs();
        long endMs = nowMs - keptMs;
        List<SidePut> puts = new ArrayList<>();
        for (Known known : List.copyOf(byKey.values())) {
            // Our clock may have been ahead or behind when the two last met.
            if (known.lastMetMs > nowMs) {
                known.lastMetMs = nowMs;
                known.isUnsaved = true;
            }
            boolean isRecentByItsClock = known.setAside.clockMs() > endMs && known.setAside.clockMs() <= nowMs;
            if (known.lastMetMs <= endMs && !isRecentByItsClock) {
                byKey.remove(known.key);
                puts.add(Acknowledgement.removal(known.key.bytes()));
                puts.add(Acknowledgement.refusalReport(known.key.bytes(), 0));
                degradations.put(known.key, SetAside.NONE);
                if (known.isServer) {
                    hadServer = true;
                    puts.add(Acknowledgement.formerServer().put());
                }
            }
        }
        forgetTokens(endMs, tokens, puts);
        write(puts);
        save();
        changed();
    }

    /** Those for stores of no partner: also what partners have left behind that go on under a new id. */
    private void forgetTokens(long endMs, TokenCache tokens, List<SidePut> puts) {
        SortedSet<StoreId> stores = new TreeSet<>();
        byKey.values().forEach(known -> stores.add(known.storeId));
        try (Published now = published.get()) {
            now.tokens().forEach((supplier, token) -> {
                if (!stores.contains(supplier) && StoredTokens.comparedMs(token) <= endMs) {
                    tokens.remove(supplier);
                    puts.add(SidePut.token(supplier, null));
                }
            });
        }
    }

    /** Writes down what has changed since the last time. */
    void save() {
        saveScheduled = false;
        List<SidePut> puts = new ArrayList<>();
        for (Known known : byKey.values()) {
            if (known.isUnsaved) {
                known.isUnsaved = false;
                puts.add(new Acknowledgement(
                                known.key.bytes(),
                                known.storeId,
                                known.isServer,
                                known.acknowledged,
                                known.lastReceivedMs,
                                known.lastMetMs,
                                known.setAside.encode())
                        .put());
            }
        }
        write(puts);
    }

    private void write(List<SidePut> puts) {
        if (!puts.isEmpty()) {
            writer.submit(head -> head.beside(puts), ignored -> {});
        }
    }

    /** Something that the rows show may have changed. */
    void changed() {
        if (!rowsScheduled) {
            rowsScheduled = true;
            env.timers().after(ROWS_AFTER_MS, () -> {
                rowsScheduled = false;
                show();
            });
        }
    }

    /** Makes the rows anew. */
    void show() {
        rows = StatusRows.of(List.copyOf(byKey.values()), input.get());
    }

    /** Any thread. */
    List<Value.Struct> subscriptionRows() {
        return rows.subscriptions().stream().map(SubscriptionStatus::row).toList();
    }

    /** Any thread. */
    SortedMap<String, Long> causalGaps() {
        return rows.causalGaps();
    }

    /** Tells times in milliseconds instead of seconds. */
    void tellMilliseconds(boolean does) {
        tellsMilliseconds = does;
    }

    private List<Value.Struct> dataSyncInfo() {
        boolean inMilliseconds = tellsMilliseconds;
        return rows.partners().stream().map(it -> it.row(inMilliseconds)).toList();
    }

    private List<Value.Struct> peerRows() {
        try (Published now = published.get()) {
            StatusRows shown = rows;
            return AddressStatus.merge(
                    shown.peers().stream().map(peer -> peer.row(now)).toList(), shown.addresses());
        }
    }

    List<SystemCollection> systemCollections() {
        return List.of(collection("data_sync_info", this::dataSyncInfo), collection("sync_peers", this::peerRows));
    }

    private static SystemCollection collection(String name, Supplier<List<Value.Struct>> rows) {
        return new SystemCollection() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public List<Value.Struct> rows() {
                return rows.get();
            }
        };
    }
}
