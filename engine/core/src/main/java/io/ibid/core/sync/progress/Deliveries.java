package io.ibid.core.sync.progress;

import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Known;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.decision.ReleaseDecision;
import io.ibid.core.store.decision.ServerLoss;
import io.ibid.core.store.hidden.DeliveryStatus;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.KeepingPolicy;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.setaside.SetAside;
import io.ibid.core.sync.setaside.SetAsideIndex;
import io.ibid.core.sync.setaside.SetAsideList;
import io.ibid.core.sync.wire.EntryBounds;
import io.ibid.core.sync.wire.SetAsideReason;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tracks where this store's changes have arrived, so that EVICT retains only undelivered documents, and releases the
 * retained copies. A change is delivered when a server has it. If its collection goes to no server, any remote peer is
 * enough. See docs/reference/delivery.md.
 *
 * <p>Loop only, except the methods of {@link DeliveryStatus} and those marked "any thread".
 */
public final class Deliveries implements DeliveryStatus {
    private static final Logger log = Logs.of(Deliveries.class);

    /** The local state that holds {@link #savedScopes}. */
    private static final String NAMESPACE = "sync";

    private static final String WITHHELD = "withheld from servers";

    /** The namespace of the local state that names the collections which {@link #savedScopes} has ever had. */
    private static final String EVER_WITHHELD = "ever withheld from servers";

    /** The local state that says that the app has opened the store with a server, which it may never have reached. */
    private static final String HAS_SERVER = "has a server";

    /** The namespace of the local state that has a commit for each server; see {@link #acknowledgementsAtEviction}. */
    private static final String ACKNOWLEDGED_AT_EVICTION = "acknowledged at eviction";

    private final boolean isServer;
    private final SetAsideIndex setAside;
    private final Clock clock;
    private final Writer writer;
    private final AcknowledgedRights savedRights;
    private final Map<PeerKey, PeerAck> acks = new ConcurrentSkipListMap<>();
    private volatile SyncScopes scopes = new SyncScopes(new TreeMap<>());
    private volatile boolean areScopesSet;

    /**
     * The scopes that withhold a collection from servers, now or at a server's last acknowledgement. They are stored,
     * because after a restart that acknowledgement proves nothing about these collections. Null if none were stored.
     */
    private volatile @Nullable SyncScopes savedScopes;

    /** Whether the storage has rejected {@link #savedScopes}, so that they must be written again. */
    private boolean isSaveDue;

    private Runnable localListener = () -> {};

    /** No commit after this one has left the store. It is {@link Long#MAX_VALUE} while there is a session. */
    private volatile long exposedUpTo;

    private volatile boolean hasHadNeighbours;

    private volatile Supplier<KeepingPolicy> keeping = () -> KeepingPolicy.NONE;
    private BiConsumer<PeerKey, ServerLoss> rollbackListener = (server, loss) -> {};
    private Consumer<List<DocumentKey>> blockListener = documents -> {};

    /** Counts the signs that a remote peer has lost commits. Each one voids the confirmations from before it. */
    private long rollbacks;

    /** A server's store may lack the documents that came from it, until it has acknowledged this commit of ours. */
    private final Map<PeerKey, Long> distrustedOrigins = new ConcurrentSkipListMap<>();

    /** Only ever moves to a later constant. */
    private final AtomicReference<Destination> destination = new AtomicReference<>(Destination.NONE);

    /** The URLs that this store dials, each with whether it counts as a server. It does until a small peer answers. */
    private final Map<String, Boolean> isServerByUrl = new ConcurrentSkipListMap<>();

    /** Where this store's changes are expected to go. Each constant includes the earlier ones. */
    private enum Destination {
        NONE,
        REMOTE_PEER,
        SERVER,
        /** The upstream of a regional server, which also gets the changes of that server's devices. */
        UPSTREAM
    }

    /**
     * A remote peer's acknowledgement of our changes up to a commit. It covers only the documents that the peer wanted
     * and that our scopes let through.
     *
     * @param wanted callable by any thread
     * @param rights our write rights, under which the peer has been offered all documents up to the commit
     */
    private record PeerAck(
            StoreId store,
            boolean isServer,
            long commit,
            Predicate<Record> wanted,
            SyncScopes scopes,
            Permissions rights,
            long wallMs) {
        boolean covers(Record record, long upTo) {
            return upTo <= commit && scopes.of(record.key().collection()).admits(isServer) && wanted.test(record);
        }

        PeerAck limitedTo(long upTo) {
            return new PeerAck(store, isServer, Math.min(commit, upTo), wanted, scopes, rights, wallMs);
        }
    }

    /** @param opened the store as it was opened */
    public Deliveries(boolean isServer, Clock clock, Writer writer, Published opened, SetAsideIndex setAside) {
        this.isServer = isServer;
        this.clock = clock;
        this.writer = writer;
        this.setAside = setAside;
        this.savedRights = new AcknowledgedRights(writer, opened.image());
        this.savedScopes = loadScopes(opened.image().snapshot());
        this.exposedUpTo = opened.commitId();
        List<Acknowledgement> saved = opened.acknowledgements();
        if (!saved.isEmpty() || !opened.tokens().isEmpty() || opened.retained().count() > 0) {
            expectRemotePeer();
        }
        hasHadNeighbours = saved.stream().anyMatch(row -> !row.isServer())
                || opened.tokens().keySet().stream()
                        .anyMatch(sender ->
                                saved.stream().noneMatch(row -> row.storeId().equals(sender)));
        for (Acknowledgement row : saved) {
            // The subscriptions of other peers are not stored, so only a server's acknowledgement proves anything after
            // a restart.
            if (row.isFormerServer()) {
                expectServer();
            } else if (row.isServer()) {
                expectServer();
                acks.put(
                        PeerKey.of(row.peerKey()),
                        new PeerAck(
                                row.storeId(),
                                true,
                                isReplaced(row, opened) ? 0 : row.commit(),
                                any -> true,
                                Objects.requireNonNullElse(savedScopes, scopes),
                                savedRights.ofStoredAcknowledgements(opened.image()),
                                row.lastMetMs()));
            }
        }
    }

    /** A crash may follow the first session with a server's new store, before that store's acknowledgement is saved. */
    private static boolean isReplaced(Acknowledgement server, Published opened) {
        StoreId lastMet = opened.retained().storeOf(server.peerKey());
        return lastMet != null && !lastMet.equals(server.storeId());
    }

    private PeerAck ack(RemotePeer remote, long commit, Predicate<Record> wanted, Permissions rights) {
        return new PeerAck(remote.storeId(), remote.isServer(), commit, wanted, scopes, rights, clock.wallMs());
    }

    /** Returns a value that equals an earlier one only if the same documents count as undelivered. Any thread. */
    public Object stamp() {
        return Arrays.asList(
                new TreeMap<>(acks),
                new TreeMap<>(distrustedOrigins),
                new TreeMap<>(isServerByUrl),
                setAside.byPeer(),
                scopes,
                savedScopes,
                areScopesSet,
                destination.get());
    }

    // ---- who is expected to get the changes

    /** Notes that this store listens, dials or subscribes, so that its changes are meant to sync. Any thread. */
    public void expectRemotePeer() {
        expect(Destination.REMOTE_PEER);
    }

    /** Notes that this store has a server, even if it has not reached that server yet. Any thread. */
    public void expectServer() {
        expect(Destination.SERVER);
    }

    /** Notes that this store dials a URL, which counts as a server unless a small peer has answered there. Any thread. */
    public void expectServerAt(String url) {
        isServerByUrl.putIfAbsent(url, true);
        expectRemotePeer();
    }

    /** Called when a remote peer has answered at a dialled address. A server that cannot prove its role still counts. */
    public void onAnswered(String address, RemotePeer remote) {
        isServerByUrl.replace(address, remote.isServer() || remote.claimsServer());
    }

    /** Stores that the app has a server, for {@link #ofClosedDevice}. If that fails, the next opening tries again. */
    public void rememberServer(Snapshot snapshot) {
        if (LocalStateTable.get(snapshot, NAMESPACE, HAS_SERVER) == null) {
            List<SidePut> puts = List.of(LocalStateTable.put(NAMESPACE, HAS_SERVER, Value.TRUE));
            writer.submit(head -> head.localState(puts), decided -> {
                if (decided instanceof Decided.Failed(Throwable cause)) {
                    log.debug("Storing that the device has a server failed: {}", cause.getMessage());
                }
            });
        }
    }

    /** Returns what a closed device has delivered, as far as its store tells. */
    public static DeliveryStatus ofClosedDevice(Published stored, Clock clock) {
        SetAsideIndex setAside = new SetAsideIndex();
        stored.acknowledgements().forEach(row -> setAside.put(PeerKey.of(row.peerKey()), SetAside.load(row, stored)));
        Writer none = (decision, done) -> {
            throw new AssertionError("a closed store is not written");
        };
        Deliveries deliveries = new Deliveries(false, clock, none, stored, setAside);
        deliveries.scopes = Objects.requireNonNullElse(deliveries.savedScopes, deliveries.scopes);
        if (LocalStateTable.get(stored.image().snapshot(), NAMESPACE, HAS_SERVER) != null
                || LoginTable.present(stored.image()) != null) {
            deliveries.expectServer();
        }
        return deliveries;
    }

    /**
     * Notes that this store belongs to a regional server. Its devices count their changes as delivered, so the store
     * must pass those on too. Any thread.
     */
    public void expectUpstream() {
        expect(Destination.UPSTREAM);
    }

    private void expect(Destination least) {
        destination.updateAndGet(known -> known.compareTo(least) < 0 ? least : known);
    }

    private boolean expects(Destination least) {
        return least.compareTo(Objects.requireNonNull(destination.get())) <= 0
                || (least == Destination.SERVER && isServerByUrl.containsValue(true));
    }

    /** Returns whether the remote peer's acknowledgements can make a change delivered. */
    private boolean deliversTo(RemotePeer remote) {
        return !isServer || remote.isUpstream();
    }

    public void restrictTo(SyncScopes next) {
        SyncScopes former = Objects.requireNonNullElse(areScopesSet ? scopes : savedScopes, scopes);
        boolean addsLocal = next.byCollection().entrySet().stream()
                .anyMatch(each -> each.getValue() == SyncScope.LOCAL_PEER_ONLY
                        && former.of(each.getKey()) != SyncScope.LOCAL_PEER_ONLY);
        scopes = next;
        areScopesSet = true;
        // If no scopes are stored, the scopes of an earlier acknowledgement stay unknown until the next
        // acknowledgement.
        if (!isServer && knowsScopes()) {
            saveScopes();
        }
        if (addsLocal) {
            localListener.run();
        }
    }

    /** Ends the scopes of the last run, because sync sends every collection that the present scopes admit. */
    public void onSyncStarted() {
        areScopesSet = true;
        if (savedScopes != null) {
            saveScopes();
        }
    }

    /** Sets the listener that runs when new scopes keep a further collection on this device. */
    public void whenCollectionBecomesLocal(Runnable listener) {
        localListener = listener;
    }

    /** Writes the scopes again if the storage has rejected them. */
    public void saveScopesIfDue() {
        if (isSaveDue) {
            saveScopes();
        }
    }

    /** Called when the last session has ended, with the newest commit at that time. */
    public void onLastSessionEnded(long commit) {
        exposedUpTo = Math.min(exposedUpTo, commit);
    }

    @Override
    public boolean mayHaveLeft(long commit) {
        return commit <= exposedUpTo;
    }

    public void onSessionStarted(RemotePeer remote) {
        exposedUpTo = Long.MAX_VALUE;
        expectRemotePeer();
        if (remote.isServer()) {
            expectServer();
        } else {
            hasHadNeighbours = true;
        }
        PeerAck known = acks.get(remote.peerKey());
        if (deliversTo(remote) && (known == null || !known.store.equals(remote.storeId()))) {
            rollbacks += known == null ? 0 : 1;
            acks.put(remote.peerKey(), ack(remote, 0, any -> false, Permissions.NONE));
        }
    }

    // ---- what they have acknowledged

    /**
     * @param wanted the documents that the acknowledgement covers; callable by any thread
     * @param rights those that the remote peer honours now
     * @param isCaughtUp whether nothing is left to send. Until then, new rights may have gained documents that are unsent
     */
    public void acknowledged(
            RemotePeer remote, long commit, Predicate<Record> wanted, Permissions rights, boolean isCaughtUp) {
        if (!deliversTo(remote)) {
            return;
        }
        PeerAck known = acks.get(remote.peerKey());
        boolean areKnown = known != null && known.rights.equals(rights);
        acks.put(remote.peerKey(), ack(remote, commit, wanted, areKnown || isCaughtUp ? rights : Permissions.NONE));
        if (remote.isServer()) {
            saveScopes();
            if (isCaughtUp && !areKnown) {
                savedRights.save(rights);
            }
        }
    }

    @Override
    public List<SidePut> acknowledgementsAtEviction() {
        return acks.entrySet().stream()
                .filter(each -> each.getValue().isServer && each.getValue().commit > 0)
                .map(each -> LocalStateTable.put(
                        ACKNOWLEDGED_AT_EVICTION, each.getKey().toString(), Value.of(each.getValue().commit)))
                .toList();
    }

    /** Returns the commit that the server had acknowledged at the last delivered eviction; 0 for none. */
    static long acknowledgedAtEviction(Snapshot snapshot, PeerKey server) {
        return LocalStateTable.get(snapshot, ACKNOWLEDGED_AT_EVICTION, server.toString())
                        instanceof Value.Int(long commit)
                ? commit
                : 0;
    }

    private void saveScopes() {
        SortedMap<String, SyncScope> withheld = new TreeMap<>();
        Stream<SyncScopes> acknowledged =
                acks.values().stream().filter(PeerAck::isServer).map(PeerAck::scopes);
        Stream.concat(acknowledged, Stream.of(scopes))
                .forEach(each -> each.byCollection().forEach((collection, scope) -> {
                    if (!scope.admits(true)) {
                        withheld.put(collection, scope);
                    }
                }));
        SyncScopes next = new SyncScopes(withheld);
        if (isSaveDue || !next.equals(savedScopes)) {
            Set<String> everWithheld = new TreeSet<>(withheld.keySet());
            everWithheld.addAll(
                    Objects.requireNonNullElse(savedScopes, next).byCollection().keySet());
            isSaveDue = false;
            savedScopes = next;
            Value.Struct.Builder names = Value.Struct.builder();
            withheld.forEach((collection, scope) -> names.put(collection, Value.of(scope.name())));
            List<SidePut> puts = new ArrayList<>(List.of(LocalStateTable.put(NAMESPACE, WITHHELD, names.build())));
            everWithheld.forEach(collection -> puts.add(LocalStateTable.put(EVER_WITHHELD, collection, Value.TRUE)));
            writer.submit(head -> head.localState(puts), decided -> {
                if (decided instanceof Decided.Failed) {
                    isSaveDue = true;
                }
            });
        }
    }

    /** Returns the collections that the stored acknowledgements of servers do not cover. */
    public static Set<String> withheldFromServers(Snapshot snapshot) {
        SyncScopes saved = loadScopes(snapshot);
        return saved == null
                ? Collections.emptySortedSet()
                : saved.byCollection().keySet();
    }

    /**
     * Returns whether acknowledgements may have passed the collection's changes while a scope withheld them. A server
     * that refuses such a document later may lack all of its changes.
     */
    public static boolean wasEverWithheld(Snapshot snapshot, String collection) {
        return LocalStateTable.get(snapshot, EVER_WITHHELD, collection) != null;
    }

    private static @Nullable SyncScopes loadScopes(Snapshot snapshot) {
        if (!(LocalStateTable.get(snapshot, NAMESPACE, WITHHELD) instanceof Value.Struct names)) {
            return null;
        }
        SortedMap<String, SyncScope> withheld = new TreeMap<>();
        for (int i = 0; i < names.size(); i++) {
            if (names.value(i) instanceof Value.Text(String scope)) {
                withheld.put(names.name(i), SyncScope.valueOf(scope));
            }
        }
        return new SyncScopes(withheld);
    }

    @Override
    public boolean knowsScopes() {
        return savedScopes != null || acks.values().stream().noneMatch(ack -> ack.isServer && ack.commit > 0);
    }

    @Override
    public boolean isLocal(String collection) {
        SyncScopes known = areScopesSet ? scopes : Objects.requireNonNullElse(savedScopes, scopes);
        return !isExpected(collection) || known.of(collection) == SyncScope.LOCAL_PEER_ONLY;
    }

    /**
     * Drops the peer's acknowledgement. This must precede the peer's expiry, which drops its refusals: the
     * acknowledgement alone would cover the refused changes too.
     */
    public void dropAcknowledgement(PeerKey peer) {
        acks.remove(peer);
        distrustedOrigins.remove(peer);
    }

    /** Drops the acknowledgements that are older than this, except those of servers. */
    public void expire(long keptMs) {
        long endMs = clock.wallMs() - keptMs;
        acks.values().removeIf(ack -> !ack.isServer && ack.wallMs <= endMs);
    }

    @Override
    public boolean isExpected(String collection) {
        return expects(isServer ? Destination.UPSTREAM : Destination.REMOTE_PEER)
                && DocumentKey.isUserCollection(collection)
                && scopes.of(collection) != SyncScope.LOCAL_PEER_ONLY
                && !endsHere(collection);
    }

    /** Returns whether this is a regional server that keeps the collection from its upstream, as a cell does. Any thread. */
    public boolean endsHere(String collection) {
        return expects(Destination.UPSTREAM) && !scopes.of(collection).admits(true);
    }

    @Override
    public boolean answersForAllAuthors() {
        return expects(Destination.UPSTREAM);
    }

    // An acknowledgement also passes the documents that are set aside. They are listed before the acknowledgement
    // arrives, so this method reads the acknowledgement first and the list second.

    @Override
    public boolean isSettled(Record record, long commit) {
        DocumentKey key = record.key();
        for (Map.Entry<PeerKey, PeerAck> each : acks.entrySet()) {
            PeerAck ack = each.getValue();
            if (endsAt(ack.isServer, key.collection())
                    && ack.covers(record, commit)
                    && commit <= setAside.outgoing(each.getKey()).mark(key)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean wasSentToServer(Record record) {
        DocumentKey key = record.key();
        return acks.values().stream()
                .anyMatch(ack -> ack.isServer
                        && record.commit() <= ack.commit
                        && ack.rights.mayWrite(key.collection(), key.id()));
    }

    @Override
    public boolean hasHadNeighbours() {
        return hasHadNeighbours;
    }

    @Override
    public long keptForReviewUpTo(DocumentKey key) {
        long commit = 0;
        for (Map.Entry<PeerKey, PeerAck> each : acks.entrySet()) {
            PeerAck ack = each.getValue();
            SetAsideList.Entry listed =
                    setAside.outgoing(each.getKey()).documents().get(key);
            if (ack.isServer && listed != null && listed.reason() == SetAsideReason.PERMISSION) {
                commit = Math.max(commit, ack.commit);
            }
        }
        return commit;
    }

    @Override
    public long settledUpTo(String collection) {
        return settledUpTo(collection, SetAsideList::leastMark);
    }

    @Override
    public long settledUpTo(DocumentKey key) {
        return settledUpTo(key.collection(), list -> list.mark(key));
    }

    private long settledUpTo(String collection, ToLongFunction<SetAsideList> mark) {
        long settled = 0;
        for (Map.Entry<PeerKey, PeerAck> each : acks.entrySet()) {
            PeerAck ack = each.getValue();
            if (ack.isServer
                    && endsAt(true, collection)
                    && ack.scopes.of(collection).admits(true)) {
                settled = Math.max(settled, Math.min(ack.commit, mark.applyAsLong(setAside.outgoing(each.getKey()))));
            }
        }
        return settled;
    }

    @Override
    public @Nullable String refusal(Record record) {
        DocumentKey key = record.key();
        for (Map.Entry<PeerKey, SetAside> each : setAside.byPeer().entrySet()) {
            SetAsideList.Entry listed = each.getValue().outgoing().documents().get(key);
            PeerAck ack = acks.get(each.getKey());
            if (listed == null || !endsAt(ack != null && ack.isServer, key.collection())) {
                continue;
            }
            if (stillApplies(listed.reason(), record, ack)) {
                return listed.reason().label();
            }
        }
        return null;
    }

    /** A change since the refusal may have shrunk the document, or may come from a corrected clock. */
    private static boolean stillApplies(SetAsideReason reason, Record record, @Nullable PeerAck ack) {
        return switch (reason) {
            case TOO_LARGE -> isTooLarge(record);
            case CLOCK, BOUNDS, MEMORY -> ack == null || record.commit() <= ack.commit;
            case PERMISSION, UNKNOWN -> true;
        };
    }

    private static boolean isTooLarge(Record record) {
        Delta whole = record.document().extract(Known.NOTHING);
        return EntryBounds.isTooLarge(record.key(), whole, record.sizeBytes(), 0);
    }

    @Override
    public boolean endsAt(StoreId remote, String collection) {
        boolean isOfServer = acks.entrySet().stream().anyMatch(each -> {
            PeerAck ack = each.getValue();
            return ack.isServer
                    && ack.store.equals(remote)
                    && ack.commit >= distrustedOrigins.getOrDefault(each.getKey(), 0L);
        });
        return isOfServer || endsAt(false, collection);
    }

    /** Returns whether a change of the collection is delivered once a remote peer of this role has it. */
    public boolean endsAt(boolean server, String collection) {
        SyncScope scope = scopes.of(collection);
        return scope.admits(server) && (server || !expects(Destination.SERVER) || !scope.admits(true));
    }

    // ---- servers that lose what they have acknowledged

    @Override
    public boolean endsAtServer(String collection) {
        return isExpected(collection) && expects(Destination.SERVER) && endsAt(true, collection);
    }

    @Override
    public boolean lacksServer(String collection) {
        return isExpected(collection) && !expects(Destination.SERVER) && endsAt(true, collection);
    }

    @Override
    public KeepingPolicy keeping() {
        return keeping.get();
    }

    /** @param policy callable by any thread */
    public void setKeeping(Supplier<KeepingPolicy> policy) {
        keeping = policy;
    }

    /** Sets the listener for those calls of {@link #onRollback} that concern a server. */
    public void whenRolledBack(BiConsumer<PeerKey, ServerLoss> listener) {
        rollbackListener = listener;
    }

    /**
     * Called when the remote peer has shown that it may lack our commits after {@code intactUpTo}, although it has
     * acknowledged them. Those commits count as undelivered again, so an eviction from now on retains their documents.
     * The listener takes care of the earlier evictions.
     */
    public void onRollback(RemotePeer remote, long intactUpTo) {
        rollbacks++;
        PeerAck known = acks.get(remote.peerKey());
        if (known != null) {
            acks.put(remote.peerKey(), known.limitedTo(intactUpTo));
        }
        if (remote.isServer()) {
            rollbackListener.accept(remote.peerKey(), ServerLoss.after(intactUpTo));
        }
    }

    /** Stops assuming that a server has the documents that came from it, until it acknowledges this commit. */
    public void distrustOrigin(RemotePeer remote, long commit) {
        if (remote.isServer()) {
            distrustedOrigins.put(remote.peerKey(), commit);
        }
    }

    // ---- retained documents

    /** Sets the listener for {@link #onCopiesBlocked}. */
    public void whenCopiesAreBlocked(Consumer<List<DocumentKey>> listener) {
        blockListener = listener;
    }

    /** Called when a server lacks the retained copies of these distinct documents, and refuses them or may not get them. */
    public void onCopiesBlocked(List<DocumentKey> documents) {
        blockListener.accept(documents);
    }

    /**
     * Drops retained copies that are delivered, in several commits if there are many.
     *
     * @param askedForOwnEvents see {@link ReleaseDecision}
     * @param onFailure gets the copies that are left if the storage rejects a commit, or if a rollback may have voided their confirmation
     */
    public void release(
            List<HiddenCopies.Entry> confirmed,
            Set<HiddenCopies.Entry> askedForOwnEvents,
            Consumer<List<HiddenCopies.Entry>> onFailure) {
        if (confirmed.isEmpty()) {
            return;
        }
        int count = SyncThreshold.CHANGE_SCAN_ENTRIES.cap(confirmed.size());
        long rollbacksBefore = rollbacks;
        writer.submit(new ReleaseDecision(confirmed.subList(0, count), askedForOwnEvents, this), decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                log.debug("Dropping the delivered copies of evicted documents failed: {}", cause.getMessage());
                onFailure.accept(confirmed);
            } else if (rollbacks != rollbacksBefore && count < confirmed.size()) {
                onFailure.accept(confirmed.subList(count, confirmed.size()));
            } else {
                release(confirmed.subList(count, confirmed.size()), askedForOwnEvents, onFailure);
            }
        });
    }
}
