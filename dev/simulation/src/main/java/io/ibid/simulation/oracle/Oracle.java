package io.ibid.simulation.oracle;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.LocalSeed;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.CommitChain;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.StoredResumeToken;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.RunTuning;
import io.ibid.simulation.population.SimulatedQuery;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The main oracle. It records what each transaction wrote and what its author had seen, and checks the visible state
 * after every commit. It trusts no status that the engine reports, and reads only the documents and their version
 * vectors.
 *
 * <p>{@link Guarantees} decides which invariants apply to which peer and document.
 */
public final class Oracle {

    private final Guarantees guarantees;
    private final Shares shares = new Shares();
    private final TreeMap<StoreId, Integer> peerByStore = new TreeMap<>();

    /** As {@link #peerByStore}, with the stores that were replaced. */
    private final TreeMap<StoreId, Integer> peerByAnyStore = new TreeMap<>();

    private final List<DecidedEviction> evictions = new ArrayList<>();

    /** Documents that have had a gap at some peer. */
    private final TreeSet<DocumentKey> everLost = new TreeSet<>();

    private final DestroyedWrites destroyedWrites = new DestroyedWrites();
    private final EvictedWrites evictedWrites;
    private final int watchedOneIn;
    private final List<Written> written = new ArrayList<>();
    private final TreeMap<DocumentKey, List<Written>> byDocument = new TreeMap<>();
    private final TreeMap<Integer, PeerView> shownByPeer = new TreeMap<>();
    private final TreeMap<String, String> stateByVector = new TreeMap<>();
    /** The merge of all writes to each document. */
    private final TreeMap<DocumentKey, Document> truth = new TreeMap<>();

    private final WriteHistory writes = new WriteHistory();

    private final TreeMap<String, Integer> transactionByTick = new TreeMap<>();
    private final TreeMap<Integer, Long> latestTickByPeer = new TreeMap<>();

    /** Transactions that their author lost with a restore. Other peers may still have them. */
    private final BitSet rolledBack = new BitSet();

    private final BitSet lost = new BitSet();

    /** @param before the head on which the eviction was decided */
    private record DecidedEviction(int peer, DocumentKey key, VersionVector had, Metadata.Head before) {
        boolean isInHistoryOf(Published state) {
            return state.commitId() > before.commit()
                    && state.chainTail(before.commit()).equals(OptionalInt.of(CommitChain.tail(before.link())));
        }
    }

    /**
     * @param watchedOneIn the oracle checks one in this many documents, because each checked document costs time at
     *     every commit of every peer
     */
    public Oracle(Guarantees guarantees, int watchedOneIn) {
        this.guarantees = guarantees;
        this.evictedWrites = new EvictedWrites(guarantees, destroyedWrites, shares);
        this.watchedOneIn = watchedOneIn;
        guarantees.whenSubscriptionsChange(this::openGapsOutsideSubscriptions);
    }

    private boolean isWatched(DocumentKey key) {
        return watchedOneIn == 1 || name(key).hashCode() % watchedOneIn == 0;
    }

    public Guarantees guarantees() {
        return guarantees;
    }

    public Shares shares() {
        return shares;
    }

    /**
     * Returns the peer whose current history a resume token for this store describes, or null if a restore or a salvage
     * has replaced that history.
     */
    @Nullable
    Integer ownerOf(StoreId store, ResumeToken token) {
        Integer owner = peerByStore.get(store);
        return owner != null && shown(owner).isInHistory(token.commit(), token.chain()) ? owner : null;
    }

    /** Returns the peer whose unit the commit holds, or null for a local commit or a store that was replaced. */
    @Nullable
    Integer senderOf(Commit commit) {
        StoreId origin = commit.origin();
        return origin == null ? null : peerByStore.get(origin);
    }

    Set<StoreId> stores() {
        return peerByStore.keySet();
    }

    /** Records that the peer has opened this store. */
    void opened(int peer, StoreId store) {
        peerByStore.put(store, peer);
        peerByAnyStore.put(store, peer);
    }

    /** Records that the peer's folder was replaced, so that resume tokens for its former store no longer apply. */
    public void forgetStoresOf(int peer) {
        peerByStore.values().removeIf(owner -> owner == peer);
    }

    private PeerView shown(int peer) {
        return shownByPeer.computeIfAbsent(peer, number -> new PeerView());
    }

    public int transactions() {
        return written.size();
    }

    // ---- writes

    /** Records a local transaction and its dependencies when it is decided, before any reader can see it. */
    public void decided(int peer, Head head, Change.Local change) {
        record(peer, head, change);
    }

    /** Like {@link #decided}, but returns the recorded transaction, or null if the change has no event of its own. */
    @Nullable
    Written record(int peer, Head head, Change.Local change) {
        TreeMap<DocumentKey, Dot> dots = new TreeMap<>();
        TreeMap<DocumentKey, VersionVector> known = new TreeMap<>();
        TreeSet<DocumentKey> deleted = new TreeSet<>();
        guarantees.restrictions().reached(peer, head.commitId() + 1);
        for (Change.DocumentChange document : change.documents()) {
            if (!isWatched(document.key())) {
                continue;
            }
            switch (document) {
                case Change.Release release -> throw new AssertionError("no transaction releases " + release.key());
                case Change.Redeliver again -> throw new AssertionError("no transaction redelivers " + again.key());
                case Change.Evict evict -> {
                    VersionVector had = head.vv(evict.key());
                    shown(peer).evicted.merge(evict.key(), had, VersionVector::join);
                    evictions.add(new DecidedEviction(
                            peer, evict.key(), had, head.newest().image().head()));
                    evictedWrites.evicted(peer, evict.key(), head.commitId() + 1);
                }
                case Change.Write write -> {
                    VersionVector before = knownToWriter(head, write);
                    known.put(write.key(), before);
                    Dot dot = Written.newDot(before, write.delta().vv());
                    guarantees.written(peer, write.key(), head.record(write.key()), write.delta());
                    RunTuning.run(
                            Ablation.NONE,
                            () -> truth.computeIfAbsent(write.key(), fresh -> new Document())
                                    .merge(write.delta(), 1));
                    writes.add(write.key(), before, write.delta(), dot);
                    boolean deletes = Written.isDeletion(write.delta());
                    if (deletes) {
                        deleted.add(write.key());
                        guarantees.deleted(write.key());
                    }
                    if ((deletes && !SimulatedQuery.isTracedBy(write.delta().hint()))
                            || isTorn(write.key(), before, deletes)) {
                        guarantees.untraced(write.key());
                    }
                    if (dot != null) {
                        dots.put(write.key(), dot);
                    }
                }
            }
        }
        forgetTicksIfClockWasCorrected(peer, change.hlc());
        if (dots.isEmpty()) {
            return null;
        }
        dots.forEach((key, dot) -> {
            shares.count("I7", true);
            List<Written> others = byDocument.computeIfAbsent(key, k -> new ArrayList<>());
            for (Written other : others) {
                Dot own = other.dot(key);
                if (own.actor().equals(dot.actor())
                        && !known.getOrDefault(key, VersionVector.EMPTY).covers(own)) {
                    throw new Violation(
                            "I7",
                            "transaction " + written.size() + " writes " + name(key) + " as the author of transaction "
                                    + other.id() + ", without knowing that one");
                }
            }
        });
        Integer other = transactionByTick.put(peer + " " + change.hlc(), written.size());
        if (other != null) {
            throw new Violation(
                    "I7", "transactions " + other + " and " + written.size() + " of peer " + peer + " have one time");
        }
        Written transaction = new Written(written.size(), peer, change.hlc(), dots, deleted, pastOf(shown(peer), head));
        written.add(transaction);
        shown(peer).lastDecided = new PeerView.Decision(transaction, head.commitId() + 1);
        dots.keySet()
                .forEach(key -> byDocument.getOrDefault(key, new ArrayList<>()).add(transaction));
        return transaction;
    }

    /**
     * Removes the peer's last transaction from the records if the store has not accepted it. Call it before the next
     * one is decided.
     */
    public void retractIfRejected(int peer, Head head) {
        PeerView.Decision last = shown(peer).lastDecided;
        shown(peer).lastDecided = null;
        if (last == null
                || lost.get(last.transaction().id())
                || shown(peer).seen.get(last.transaction().id())) {
            return;
        }
        DocumentKey key = last.transaction().dots().firstKey();
        boolean isStored = head.vv(key).covers(last.transaction().dot(key))
                || head.newest().retained().copies(key).stream().anyMatch(copy -> !copy.isCarried());
        if (head.commitId() < last.commit() || !isStored) {
            lose(last.transaction());
        }
    }

    /** Whether its author has shown the transaction, and has not lost it with a restore. */
    boolean isAcknowledged(Written transaction) {
        return shown(transaction.origin()).seen.get(transaction.id()) && !rolledBack.get(transaction.id());
    }

    /** Whether a crash or a rejected write has undone the transaction before any reader saw it. */
    boolean isLost(Written transaction) {
        return lost.get(transaction.id());
    }

    VersionVector everShown(int peer, DocumentKey key) {
        return evictedWrites.everShown(peer, key);
    }

    /** Returns all documents that were ever written. */
    Set<DocumentKey> documents() {
        return truth.keySet();
    }

    /**
     * Resets the check for repeated timestamps after a clock correction. A clock that was far ahead follows the wall
     * clock back, and then passes times that it has issued before. That is safe for different documents, and the checks
     * of the dots still hold for each document.
     */
    private void forgetTicksIfClockWasCorrected(int peer, long tick) {
        if (HybridClock.isFarAhead(latestTickByPeer.getOrDefault(peer, 0L), HybridClock.milliseconds(tick))) {
            transactionByTick.keySet().removeIf(key -> key.startsWith(peer + " "));
            latestTickByPeer.remove(peer);
        }
        latestTickByPeer.merge(peer, tick, HybridClock::max);
    }

    /** Whether a deletion and a write of the document are concurrent, so that some fields survive and others do not. */
    private boolean isTorn(DocumentKey key, VersionVector before, boolean deletes) {
        return byDocument.getOrDefault(key, List.of()).stream()
                .anyMatch(other -> (deletes || other.deleted().contains(key)) && !before.covers(other.dot(key)));
    }

    /**
     * Returns the causal past of a new transaction: the published changes, the unpublished ones at the peer's head, and
     * all their dependencies.
     */
    private SortedMap<DocumentKey, VersionVector> pastOf(PeerView shown, Head head) {
        TreeMap<DocumentKey, VersionVector> past = new TreeMap<>(shown.need);
        BitSet visible = (BitSet) shown.seen.clone();
        byDocument.forEach((key, transactions) -> {
            for (Written transaction : transactions) {
                if (!visible.get(transaction.id()) && head.vv(key).covers(transaction.dot(key))) {
                    visible.set(transaction.id());
                    transaction.joinTo(past);
                }
            }
        });
        return past;
    }

    // ---- visible state

    /** Checks a published commit, whose state readers see from now on. */
    public void published(int peer, Commit commit) {
        Published state = commit.after();
        PeerView shown = shown(peer);
        guarantees.restrictions().reached(peer, commit.id());
        shown.noteCommit(state);
        latestTickByPeer.merge(peer, commit.hlc(), HybridClock::max); // a unit takes a time too
        List<Written> fresh = new ArrayList<>();
        for (Touch touch : commit.touched()) {
            if (!isWatched(touch.key())) {
                continue;
            }
            Record record = state.record(touch.key());
            VersionVector vv = record == null ? VersionVector.EMPTY : record.vv();
            if (touch.evicted() || shown.evicted.containsKey(touch.key()) || LocalSeed.is(vv)) {
                loseUnlessKept(shown, touch.key(), shown.latest(touch.key()), vv);
            }
            shown.note(touch.key(), commit.id(), PeerView.Version.of(record));
            evictedWrites.shown(peer, touch.key(), vv);
            if (touch.evicted()) {
                evictedWrites.requireCustody(
                        peer, commit, touch.key(), byDocument.getOrDefault(touch.key(), List.of()));
            }
            // Forbidden INITIAL documents of any content share one vector, and are never merged.
            if (record != null && !record.isLocalSeed()) {
                shares.count("I1", true);
                equalVectorsMeanEqualStates(peer, touch.key(), record.document());
                for (Written transaction : byDocument.getOrDefault(touch.key(), List.of())) {
                    see(shown, transaction, touch.key(), vv, fresh);
                }
            }
        }
        StoreId origin = commit.origin();
        Predicate<DocumentKey> isExcused =
                origin == null ? outsideSubscriptions(peer) : inheritGaps(peer, state, origin);
        inheritGapsOfEndedBackfills(peer, state);
        for (Touch touch : commit.touched()) {
            if (isWatched(touch.key())) {
                closeGapIfBack(shown, touch.key(), commit.id());
                if (!touch.evicted()) {
                    boolean isFree = !isExcused.test(touch.key());
                    shares.count("I2", isFree && isInOrder(peer, touch.key(), state.record(touch.key())));
                    shares.count("I3", isFree && isInOrder(peer, touch.key(), null));
                }
            }
        }
        check(peer, shown, state, fresh);
    }

    private void loseUnlessKept(PeerView shown, DocumentKey key, VersionVector had, VersionVector has) {
        if (!had.isAtMost(has)) {
            shown.gaps.lose(key, had);
            everLost.add(key);
            guarantees.versionLost();
        }
    }

    private static void closeGapIfBack(PeerView shown, DocumentKey key, long commit) {
        shown.gaps.closeIfBack(key, shown.latest(key), shown.needs(key), commit);
    }

    /**
     * Passes a sender's gaps on to the receiver of a unit. A unit lacks the documents that its sender lacked when it
     * cut the unit, those that a scope or a login has withheld, and those of subscriptions whose first backfill it has
     * overtaken. If the sender's store was replaced, any gap of the run may have been passed on.
     *
     * @return the documents that the unit was allowed to omit
     */
    private Predicate<DocumentKey> inheritGaps(int peer, Published state, StoreId sender) {
        PeerView shown = shown(peer);
        StoredResumeToken stored = state.token(sender);
        ResumeToken token = stored == null ? null : ResumeToken.decode(stored.bytes());
        Integer owner = token == null || token.commit() == 0 ? peerByStore.get(sender) : ownerOf(sender, token);
        if (owner != null) {
            openGapsOutsideSubscriptions(owner);
        }
        Collection<DocumentKey> lacking =
                owner == null ? everLost : shown(owner).gaps.openSince(position(state, sender));
        inheritGaps(shown, lacking);
        SortedSet<SimulatedQuery> ordered = guarantees.orderedBy(peer, sender, token);
        Predicate<DocumentKey> isOvertaken = key -> guarantees.isLeftOut(peer, key, ordered);
        openGaps(shown, isOvertaken);
        noteAwaited(peer, state, sender, token);
        Restrictions restrictions = guarantees.restrictions();
        Predicate<DocumentKey> mayBeWithheld = key -> !restrictions.isEmpty()
                && (owner == null || token == null
                        ? restrictions.hasApplied(key)
                        : guarantees.mayBeWithheld(owner, peer, key, token));
        if (!restrictions.isEmpty()) {
            openGaps(shown, mayBeWithheld);
        }
        return isOvertaken.or(mayBeWithheld).or(lacking::contains);
    }

    /** A folder may hold units that were durable but never published, so that their gaps are not recorded yet. */
    private void inheritGapsOfUnpublishedUnits(int peer, Published state) {
        state.tokens().keySet().forEach(sender -> inheritGaps(peer, state, sender));
        openGapsOutsideSubscriptions(peer);
    }

    private Predicate<DocumentKey> outsideSubscriptions(int peer) {
        SortedSet<SimulatedQuery> established = guarantees.established(peer);
        return key -> guarantees.isLeftOut(peer, key, established);
    }

    /** A relay passes on changes without those of their dependencies that it does not subscribe to. */
    private void openGapsOutsideSubscriptions(int peer) {
        openGaps(shown(peer), outsideSubscriptions(peer));
    }

    /** The last unit of a progressive backfill makes no commit if its sender has withheld or evicted all the rest. */
    private void inheritGapsOfEndedBackfills(int peer, Published state) {
        for (StoreId sender : List.copyOf(shown(peer).awaited.keySet())) {
            StoredResumeToken stored = state.token(sender);
            if (stored != null && ResumeToken.decode(stored.bytes()).partial() == null) {
                inheritGaps(peer, state, sender);
            }
        }
        if (shown(peer).awaited.isEmpty()) {
            guarantees.hasNoPartialToken(peer);
        }
    }

    private static boolean maySelect(SimulatedQuery query, DocumentKey key) {
        return query.isMutable() ? query.collection().equals(key.collection()) : query.covers(key);
    }

    private void noteAwaited(int peer, Published state, StoreId sender, @Nullable ResumeToken token) {
        PeerView shown = shown(peer);
        if (token == null || token.partial() == null) {
            shown.awaited.remove(sender);
            shown.earlyRows.remove(sender);
            return;
        }
        guarantees.showsInPart(peer);
        Set<SimulatedQuery> queries =
                guarantees.queriesAmong(peer, token.partial().queries());
        TreeMap<DocumentKey, VersionVector> awaited = new TreeMap<>(shown.need);
        awaited.keySet().removeIf(key -> queries.stream().noneMatch(query -> maySelect(query, key)));
        shown.awaited.put(sender, awaited);
        Set<DocumentKey> preceded = new TreeSet<>(awaited.keySet());
        preceded.removeIf(
                key -> shown.needs(key).isAtMost(shown.latest(key)) || isInOrder(peer, key, state.record(key)));
        Set<SimulatedQuery> ofSender = guarantees.queriesAmong(peer, token.complete());
        ofSender.addAll(queries);
        shown.earlyRows.put(sender, new PeerView.EarlyRows(ofSender, preceded));
    }

    /** Opens a gap for each document that a visible change depends on, and that the unit was allowed to omit. */
    private void openGaps(PeerView shown, Predicate<DocumentKey> mayBeOmitted) {
        shown.need.forEach((key, needs) -> {
            if (!shown.gaps.isOpen(key) && !needs.isAtMost(shown.latest(key)) && mayBeOmitted.test(key)) {
                shown.gaps.inherit(key);
                everLost.add(key);
            }
        });
    }

    private static void inheritGaps(PeerView shown, Collection<DocumentKey> keys) {
        for (DocumentKey key : keys) {
            if (!shown.needs(key).isAtMost(shown.latest(key))) {
                shown.gaps.inherit(key);
            }
        }
    }

    /** Returns the sender's commit in the stored resume token, or 0 without a token. */
    static long position(Published state, StoreId sender) {
        StoredResumeToken stored = state.token(sender);
        return stored == null ? 0 : ResumeToken.decode(stored.bytes()).commit();
    }

    /** @param record the peer's version, if a query by kind may select it */
    private boolean isInOrder(int peer, DocumentKey key, @Nullable Record record) {
        Predicate<SimulatedQuery> isExcused =
                query -> shown(peer).earlyRows.values().stream().anyMatch(rows -> rows.excuse(query, key));
        return !shown(peer).gaps.isOpen(key)
                && (guarantees.isInOrder(peer, key, isExcused)
                        || (record != null && guarantees.isInOrderWhileSelected(peer, record)));
    }

    private void see(PeerView shown, Written transaction, DocumentKey key, VersionVector vv, List<Written> fresh) {
        if (!shown.seen.get(transaction.id()) && vv.covers(transaction.dot(key))) {
            shown.seen.set(transaction.id());
            transaction.joinTo(shown.need);
            fresh.add(transaction);
        }
    }

    private void check(int peer, PeerView shown, Published state, List<Written> fresh) {
        for (Written transaction : fresh) {
            transaction.dots().forEach((key, dot) -> {
                if (!vv(state, key).covers(dot) && isInOrder(peer, key, null)) {
                    throw new Violation(
                            "I3",
                            "peer " + peer + " shows a part of transaction " + transaction.id() + ", without "
                                    + name(key));
                }
            });
        }
        shown.need.forEach((key, vector) -> {
            Record record = state.record(key);
            VersionVector has = record == null ? VersionVector.EMPTY : record.vv();
            if (!vector.isAtMost(has) && isInOrder(peer, key, record)) {
                throw new Violation(
                        "I2",
                        "peer " + peer + " at commit " + state.commitId() + " lacks events of " + name(key)
                                + " on which a visible change depends: has " + has + ", needs " + vector);
            }
        });
    }

    private void equalVectorsMeanEqualStates(int peer, DocumentKey key, Document document) {
        String state = liveState(document);
        String other = stateByVector.putIfAbsent(name(key) + " " + document.vv(), state);
        if (other != null && !other.equals(state)) {
            throw new Violation(
                    "I1",
                    "peer " + peer + " has another " + name(key) + " of the same version vector: " + state + " and "
                            + other);
        }
    }

    // ---- crashes, damage and restores

    /**
     * Checks a database that has opened again. It must still have everything that it has shown, sent or acknowledged.
     */
    public void reopened(int peer, Published state) {
        PeerView shown = shown(peer);
        for (DocumentKey key : shown.history.keySet()) {
            // Only a commit that no reader has seen can have hidden it, or have made an INITIAL document local or
            // replaced one.
            boolean isLocalSeed = LocalSeed.is(shown.latest(key)) || LocalSeed.is(vv(state, key));
            if (state.commitId() > shown.lastCommit
                    && !shown.latest(key).isAtMost(vv(state, key))
                    && (isLocalSeed || guarantees.mayHaveHidden(peer, key, state))) {
                shown.evicted.merge(key, shown.latest(key), VersionVector::join);
            }
        }
        requireKept(
                "I8",
                peer,
                state,
                shown,
                Long.MAX_VALUE,
                (key, had) -> shares.count(
                        "I8",
                        !shown.evicted.containsKey(key) && !guarantees.isOutlived(key) && !guarantees.isLocked(key)),
                "what it had shown before");
        shown.evicted.forEach((key, had) -> loseUnlessKept(shown, key, had, vv(state, key)));
        shown.evicted.clear();
        // A crash may keep a unit and its eviction, although neither was published.
        for (DecidedEviction eviction : evictions) {
            if (eviction.peer() == peer && eviction.isInHistoryOf(state)) {
                evictedWrites.stored(peer, eviction.key(), eviction.had());
            }
        }
        loseUnshownCopies(peer, state);
        List<Written> fresh = seeAll(peer, state);
        if (!shown.mayLack.isEmpty()) {
            // Damage may also have destroyed a part of a commit that no reader has seen.
            inheritGaps(shown, shown.mayLack);
            everLost.addAll(shown.mayLack);
            guarantees.versionLost();
            shown.mayLack.clear();
        }
        inheritGapsOfUnpublishedUnits(peer, state);
        shown.gaps.openSince(state.commitId()).forEach(key -> closeGapIfBack(shown, key, state.commitId()));
        for (Written transaction : List.copyOf(written)) {
            if (transaction.origin() == peer
                    && !shown.seen.get(transaction.id())
                    && !rolledBack.get(transaction.id())) {
                lose(transaction);
            }
        }
        check(peer, shown, state, fresh);
    }

    /**
     * Records the documents that damage has destroyed. Call it before {@link #reopened} or {@link #restored} for a peer
     * on files. A destroyed document then counts as evicted, so I8 still requires all other documents, and I4 requires
     * that it comes back.
     */
    public void damaged(int peer, Published state, Predicate<DocumentKey> isDestroyed, boolean isRestored) {
        PeerView shown = shown(peer);
        destroyedWrites.readLosses(peer, state);
        if (!peerByStore.containsKey(state.storeId())) {
            forgetStoresOf(peer);
            guarantees.restored(peer);
            // A salvage drops the resume tokens, so the oracle cannot tell which senders supplied the units that no
            // reader has seen.
            truth.keySet().stream()
                    .filter(key -> everLost.contains(key)
                            || guarantees.restrictions().hasApplied(key)
                            || guarantees.mayBeOvertaken(peer))
                    .filter(key -> state.commitId() > 0)
                    .forEach(shown.mayLack::add);
        }
        for (DocumentKey key : documentsKnownAt(shown)) {
            if (!isDestroyed.test(key)) {
                continue;
            }
            shown.evicted.merge(key, shown.latest(key), VersionVector::join);
            shown.mayLack.add(key);
            guarantees.rolledBack(peer, key);
            for (Written transaction : byDocument.getOrDefault(key, List.of())) {
                if (transaction.origin() == peer && destroyedWrites.addUnlessKept(transaction, key, state)) {
                    transactionByTick.remove(peer + " " + transaction.time());
                    boolean wasVisible =
                            shown.latest(key).covers(transaction.dot(key)) && !hasUnpublishedEviction(peer, key, state);
                    if (wasVisible
                            && !evictedWrites.hasArrived(peer, key, transaction.dot(key))
                            && shares.count("I20", !isRestored)
                            && !isListedAsDestroyed(peer, key)) {
                        throw new Violation(
                                "I20",
                                "peer " + peer + " has lost transaction " + transaction.id() + " in " + name(key)
                                        + ", and does not list that");
                    }
                }
            }
        }
    }

    /** Returns whether a crash has come between the commit of the app's eviction and its publication. */
    private boolean hasUnpublishedEviction(int peer, DocumentKey key, Published state) {
        return evictions.stream()
                .filter(eviction -> eviction.peer() == peer && eviction.key().equals(key))
                .anyMatch(eviction ->
                        eviction.before().commit() >= shown(peer).lastCommit && eviction.isInHistoryOf(state));
    }

    /** See {@link DestroyedWrites#isListed}. */
    boolean isListedAsDestroyed(int peer, DocumentKey key) {
        return destroyedWrites.isListed(peer, key);
    }

    /** Whether damage has destroyed the transaction's write of the document on its device. */
    boolean isDestroyed(Written transaction, DocumentKey key) {
        return destroyedWrites.contains(transaction, key);
    }

    /**
     * Records gaps for documents that were written and hidden again just before a crash, so that readers saw neither
     * step. The peer still sends those copies, so it needs what their received changes depend on.
     */
    private void loseUnshownCopies(int peer, Published state) {
        for (DocumentKey key : truth.keySet()) {
            for (HiddenCopies.Copy copy : state.retained().copies(key)) {
                VersionVector hidden = copy.record().vv();
                if (!hidden.isAtMost(everShown(peer, key))) {
                    loseUnlessKept(shown(peer), key, hidden, vv(state, key));
                    for (Written transaction : byDocument.getOrDefault(key, List.of())) {
                        if (transaction.origin() != peer && hidden.covers(transaction.dot(key))) {
                            transaction.joinTo(shown(peer).need);
                        }
                    }
                }
            }
        }
    }

    /**
     * Records that the folder was replaced by a backup, or by another peer's folder. The peer's visible history starts
     * again, and other peers may have events that it has lost.
     */
    public void restored(int peer, Published state) {
        shownByPeer.remove(peer);
        shown(peer).beginNewHistory();
        evictedWrites.restored(peer);
        seeAll(peer, state);
        // The backup may hold the eviction of a version that was never published.
        for (DecidedEviction eviction : evictions) {
            if (eviction.isInHistoryOf(state)) {
                loseUnlessKept(shown(peer), eviction.key(), eviction.had(), vv(state, eviction.key()));
            }
        }
        // Each version that the peer once had and now lacks counts as evicted.
        for (DocumentKey key : truth.keySet()) {
            loseUnlessKept(shown(peer), key, evictedWrites.everShown(peer, key), vv(state, key));
            if (shown(peer).gaps.isLost(key)) {
                guarantees.rolledBack(peer, key);
                passGapToProgressiveBackfills(peer, key);
            }
            recallDependenciesOfCopies(peer, state, key);
        }
        loseUnshownCopies(peer, state);
        inheritGaps(shown(peer), everLost);
        inheritGapsOfUnpublishedUnits(peer, state);
        for (Written transaction : written) {
            if (transaction.origin() == peer && !shown(peer).seen.get(transaction.id())) {
                rolledBack.set(transaction.id());
                transactionByTick.remove(peer + " " + transaction.time());
                guarantees.versionLost();
            }
        }
    }

    /**
     * Records again what the retained copies in a backup depended on when they were visible. The peer still sends those
     * copies, so their gaps outlast the restore.
     */
    private void recallDependenciesOfCopies(int peer, Published state, DocumentKey key) {
        for (HiddenCopies.Copy copy : state.retained().copies(key)) {
            for (Written transaction : byDocument.getOrDefault(key, List.of())) {
                Dot dot = transaction.dot(key);
                if (copy.record().vv().covers(dot) && everShown(peer, key).covers(dot)) {
                    transaction.joinTo(shown(peer).need);
                }
            }
        }
    }

    /**
     * Passes a restored sender's gap on to the peers that show batches of its unfinished backfill, if those depend on
     * events that neither side has now. The rest of that backfill may be empty, and then no commit passes the gap on.
     */
    private void passGapToProgressiveBackfills(int sender, DocumentKey key) {
        VersionVector kept = shown(sender).latest(key);
        for (PeerView receiver : shownByPeer.values()) {
            receiver.awaited.forEach((store, awaited) -> {
                VersionVector needs = awaited.getOrDefault(key, VersionVector.EMPTY);
                if (Objects.equals(peerByAnyStore.get(store), sender)
                        && !needs.isAtMost(kept.join(receiver.latest(key)))) {
                    receiver.gaps.inherit(key);
                }
            });
        }
    }

    /** Returns all written documents, and those that the peer has shown although no app wrote them, such as its report. */
    private SortedSet<DocumentKey> documentsKnownAt(PeerView shown) {
        SortedSet<DocumentKey> keys = new TreeSet<>(truth.keySet());
        keys.addAll(shown.history.keySet());
        return keys;
    }

    private List<Written> seeAll(int peer, Published state) {
        PeerView shown = shown(peer);
        guarantees.restrictions().opened(peer, state.commitId());
        shown.noteCommit(state);
        shown.history
                .values()
                .forEach(versions -> versions.tailMap(state.commitId(), false).clear());
        List<Written> fresh = new ArrayList<>();
        // INITIAL documents belong to no transaction, and a crash may come between their commit and its publication.
        for (DocumentKey key : documentsKnownAt(shown)) {
            VersionVector vv = vv(state, key);
            shown.note(key, state.commitId(), PeerView.Version.of(state.record(key)));
            evictedWrites.shown(peer, key, vv);
            for (Written transaction : byDocument.getOrDefault(key, List.of())) {
                see(shown, transaction, key, vv, fresh);
            }
        }
        return fresh;
    }

    /**
     * Removes a transaction that its author no longer has, and checks that no other peer has shown it. The oracle must
     * drop it, because later events of the same actor would seem to include it, and its dot may be used again.
     */
    private void lose(Written transaction) {
        shownByPeer.forEach((other, seen) -> {
            if (seen.seen.get(transaction.id())) {
                throw new Violation(
                        "I8",
                        "peer " + other + " shows transaction " + transaction.id() + ", which its writer "
                                + transaction.origin() + " has lost");
            }
        });
        lost.set(transaction.id());
        byDocument.values().forEach(transactions -> transactions.remove(transaction));
        transactionByTick.remove(transaction.origin() + " " + transaction.time());
    }

    /** Checks that the receiver durably has every guaranteed version that the sender had shown at this commit. */
    void requireReceived(
            String invariant,
            int receiver,
            Published state,
            int sender,
            long commit,
            SortedSet<SimulatedQuery> queries) {
        // With logins, undelivered work holds the synced commit behind the acknowledged one, and the sender may have
        // evicted in between.
        List<DocumentKey> evictedSince = invariant.equals("I9") && guarantees.hasLogins()
                ? shown(sender).gaps.openSince(commit)
                : List.of();
        BiPredicate<DocumentKey, PeerView.Version> guaranteed = (key, had) -> {
            Record own = Guarantees.selectsByKind(queries, key.collection()) ? state.record(key) : null;
            // A forbidden INITIAL document stays on its device, also under a later login (delivery.md).
            return !LocalSeed.is(had.vv())
                    && Guarantees.isWanted(queries, key, had.kind(), own)
                    && shares.count(
                            invariant,
                            !shown(receiver).gaps.isLost(key)
                                    && !evictedSince.contains(key)
                                    && guarantees.isGuaranteed(
                                            sender, receiver, commit, queries, key, had.kind(), own));
        };
        requireKept(
                invariant,
                receiver,
                state,
                shown(sender),
                commit,
                guaranteed,
                "what peer " + sender + " had at commit " + commit);
    }

    private static void requireKept(
            String invariant,
            int peer,
            Published state,
            PeerView shown,
            long commit,
            BiPredicate<DocumentKey, PeerView.Version> concerned,
            String what) {
        shown.history.keySet().forEach(key -> {
            PeerView.Version version = shown.at(key, commit);
            VersionVector had = version.vv();
            if (had.size() > 0 && concerned.test(key, version) && !had.isAtMost(vv(state, key))) {
                throw new Violation(
                        invariant,
                        "peer " + peer + " has of " + name(key) + " only " + vv(state, key) + ", not " + had + ", "
                                + what);
            }
        });
    }

    private static VersionVector vv(Published state, DocumentKey key) {
        Record record = state.record(key);
        return record == null ? VersionVector.EMPTY : record.vv();
    }

    // ---- convergence

    void gaveUpRefused(int device, DocumentKey key) {
        evictedWrites.gaveUpRefused(device, key);
    }

    /** See {@link EvictedWrites#requireKept}. */
    public void evictionsLostNothing(int device, Published state, boolean hasServer) {
        evictedWrites.requireKept(device, state, hasServer, key -> byDocument.getOrDefault(key, List.of()));
    }

    /**
     * Checks I4 between two neighbours: the receiver must have the sender's version, or a later one, of each document
     * that it is guaranteed.
     */
    public void requireCaughtUp(int sender, Published has, int receiver, Published gets) {
        try (ChangeScan scan = has.changes(null, 0, null)) {
            for (ChangeEntry entry = scan.next(); entry != null; entry = scan.next()) {
                Record record = has.record(entry.key());
                if (record != null
                        && isChecked(sender, receiver, record, gets)
                        && !record.vv().isAtMost(vv(gets, entry.key()))
                        && !isInUnselectedCopy(receiver, gets, record)) {
                    throw new Violation(
                            "I4",
                            "peer " + receiver + " has of " + name(entry.key()) + " only " + vv(gets, entry.key())
                                    + ", and its neighbour " + sender + " has " + record.vv());
                }
            }
        }
    }

    /**
     * Returns whether the peer has evicted the document, and its retained copy includes this version. Merging the version
     * then yields the copy, which returns only if a subscription selects it.
     */
    private boolean isInUnselectedCopy(int peer, Published state, Record version) {
        Record copy = state.retained().toMerge(version.key());
        return copy != null
                && state.record(version.key()) == null
                && version.vv().isAtMost(copy.vv())
                && !guarantees.wants(peer, copy, copy);
    }

    /**
     * Checks I5 in a scenario: the peer's documents must equal the merge of all writes and deletions, including purged
     * ones. This holds only if no peer loses power, and none is away for longer than servers keep tombstones.
     */
    void requireMergeOfAllWrites(int peer, Published state) {
        truth.forEach((key, document) -> {
            Record record = state.record(key);
            String shown = record == null ? "" : liveState(record.document());
            if (shares.count("I5", !guarantees.isLocked(key))) {
                requireEqual(peer, key, shown, document);
            }
        });
    }

    /**
     * Checks I5 after any faults. Each document must be the merge of the writes that its version vector names, and that
     * must name every write that has a route from its author to the peer.
     *
     * @param neighbours by peer: the running peers with which it syncs
     */
    void requireMergeOfSurvivingWrites(int peer, Published state, List<List<Integer>> neighbours) {
        for (DocumentKey key : truth.keySet()) {
            Record record = state.record(key);
            if (record != null && shares.count("I5", !record.isLocalSeed() && !writes.isAmended(key, record.vv()))) {
                requireEqual(peer, key, liveState(record.document()), writes.mergeOf(key, record.vv()));
            }
            requireWritesOfSuppliers(peer, key, vv(state, key), guarantees.suppliersOf(peer, key, neighbours));
        }
    }

    private static void requireEqual(int peer, DocumentKey key, String shown, Document merged) {
        if (!shown.equals(liveState(merged))) {
            throw new Violation(
                    "I5",
                    "peer " + peer + " shows in the end of " + name(key) + " " + shown + ", not " + liveState(merged));
        }
    }

    /** A write that its author no longer shows is left to I15, I20 and I21. */
    private void requireWritesOfSuppliers(int peer, DocumentKey key, VersionVector has, BitSet suppliers) {
        for (Written transaction : byDocument.getOrDefault(key, List.of())) {
            Dot dot = transaction.dot(key);
            if (!has.covers(dot)
                    && suppliers.get(transaction.origin())
                    && shown(transaction.origin()).latest(key).covers(dot)) {
                throw new Violation(
                        "I5",
                        "peer " + peer + " lacks in the end transaction " + transaction.id() + " of peer "
                                + transaction.origin() + " in " + name(key));
            }
        }
    }

    /**
     * Returns whether I4 applies. A document that a scope or a login still withholds is not counted in the share,
     * because a random run lifts those restrictions in the end, and checks again.
     */
    private boolean isChecked(int sender, int receiver, Record has, Published state) {
        Record gets = state.record(has.key());
        if (has.isLocalSeed()
                || !guarantees.user(receiver).rights().mayRead(has.key())
                || !guarantees.wants(receiver, has, gets)) {
            return false;
        }
        boolean mayBePurged = has.isTombstone() && guarantees.isOutlived(has.key()) && gets == null;
        boolean isOwed = !mayBePurged && guarantees.isOwed(sender, receiver, has);
        return (isOwed || !guarantees.restrictions().appliesNow(has.key())) && shares.count("I4", isOwed);
    }

    /**
     * Returns the documents that I4 requires at the receiver, and that the sender has not changed since the receiver's
     * resume token. The protocol must deliver those without anti-entropy.
     */
    public List<DocumentKey> overdue(int receiver, Published state, StoreId sender) {
        Integer owner = peerByStore.get(sender);
        if (owner == null) {
            return List.of();
        }
        PeerView has = shown(owner);
        long position = position(state, sender);
        return has.history.keySet().stream()
                .filter(key -> has.at(key, position).vv().equals(has.latest(key)) && !LocalSeed.is(has.latest(key)))
                .filter(key -> {
                    Record own = state.record(key);
                    Value kind = own == null ? has.at(key, position).kind() : Value.MISSING;
                    return Guarantees.isWanted(guarantees.subscribed(receiver), key, kind, own);
                })
                .toList();
    }

    private static String liveState(Document document) {
        StringBuilder text = new StringBuilder();
        Slots slots = document.slots();
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.slot(i);
            for (int j = 0; j < slot.size(); j++) {
                if (!(slot.cell(j) instanceof Cell.Tomb)) {
                    text.append(slots.key(i))
                            .append('=')
                            .append(slot.dot(j).hlc())
                            .append(slot.cell(j))
                            .append(' ');
                }
            }
        }
        return text.toString();
    }

    public static String name(DocumentKey key) {
        return key.collection() + "/" + key.id();
    }

    /**
     * Returns the events that a write builds on: those of the stored document, and those of a hidden copy that it
     * continues from. An INITIAL document continues from no copy, but repeats the event that one may have.
     */
    private static VersionVector knownToWriter(Head head, Change.Write write) {
        DocumentKey key = write.key();
        if (write.delta().vv().filter(event -> !event.actor().isInitial()).size() == 0) {
            return head.vv(key);
        }
        HiddenCopies hidden = head.newest().retained();
        return Stream.of(hidden.get(key), hidden.deliveredCopy(key))
                .filter(Objects::nonNull)
                .map(Record::vv)
                .filter(copy -> copy.isAtMost(write.delta().vv()))
                .reduce(head.vv(key), VersionVector::join);
    }
}
