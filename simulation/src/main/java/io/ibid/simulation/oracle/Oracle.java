package io.ibid.simulation.oracle;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.error.Ablation;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.simulation.population.Wish;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Knows what every transaction wrote and what its writer had seen, and checks after every commit what readers can see there. It believes
 * nothing that the engine says about itself: it looks at the version vectors of the documents alone.
 *
 * <p>What may be expected of whom is for {@link Claims} to say.
 */
public final class Oracle {

    private final Claims claims;
    private final EvictedWrites evictedWrites;
    private final int watchedOneIn;
    private final List<Written> written = new ArrayList<>();
    private final TreeMap<DocumentKey, List<Written>> byDocument = new TreeMap<>();
    private final TreeMap<Integer, Shown> shownByPeer = new TreeMap<>();
    private final TreeMap<String, String> stateByVector = new TreeMap<>();
    /** What would be there if everybody had heard of everything. */
    private final TreeMap<DocumentKey, Document> truth = new TreeMap<>();

    private final TreeMap<String, Integer> transactionByTick = new TreeMap<>();
    private final TreeMap<Integer, Long> latestTickByPeer = new TreeMap<>();

    /** Transactions that their author lost with a restore. Other peers may still have them. */
    private final BitSet rolledBack = new BitSet();

    /** @param watchedOneIn looks at one document of so many: each that it looks at costs something at every commit of every peer */
    public Oracle(Claims claims, int watchedOneIn) {
        this.claims = claims;
        this.evictedWrites = new EvictedWrites(claims);
        this.watchedOneIn = watchedOneIn;
    }

    private boolean isWatched(DocumentKey key) {
        return watchedOneIn == 1 || name(key).hashCode() % watchedOneIn == 0;
    }

    public Claims claims() {
        return claims;
    }

    private Shown shown(int peer) {
        return shownByPeer.computeIfAbsent(peer, number -> new Shown());
    }

    public int transactions() {
        return written.size();
    }

    // ---- what is written

    /** A local transaction is decided: notes what it depends on before anybody can see it. */
    public void decided(int peer, Head head, Change.Local change) {
        TreeMap<DocumentKey, Dot> dots = new TreeMap<>();
        TreeMap<DocumentKey, VersionVector> known = new TreeMap<>();
        TreeSet<DocumentKey> deleted = new TreeSet<>();
        for (Change.DocumentChange document : change.documents()) {
            if (!isWatched(document.key())) {
                continue;
            }
            switch (document) {
                case Change.Release release -> throw new AssertionError("no transaction releases " + release.key());
                case Change.Evict evict -> {
                    claims.evicted(evict.key());
                    shown(peer).evicted.add(evict.key());
                    evictedWrites.evicted(peer, evict.key());
                }
                case Change.Write write -> {
                    VersionVector before = knownToWriter(head, write);
                    known.put(write.key(), before);
                    Dot dot = Written.newDot(before, write.delta().vv());
                    claims.written(peer, write.key(), head.record(write.key()), write.delta());
                    truth.computeIfAbsent(write.key(), fresh -> new Document()).merge(write.delta(), 1, Ablation.NONE);
                    boolean deletes = Written.isDeletion(write.delta());
                    if (deletes) {
                        deleted.add(write.key());
                        claims.deleted(write.key());
                    }
                    if ((deletes && !Wish.isTracedBy(write.delta().hint())) || isTorn(write.key(), before, deletes)) {
                        claims.untraced(write.key());
                    }
                    if (dot != null) {
                        dots.put(write.key(), dot);
                    }
                }
            }
        }
        if (dots.isEmpty()) {
            return;
        }
        dots.forEach((key, dot) -> {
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
        forgetTicksIfClockWasCorrected(peer, change.hlc());
        Integer other = transactionByTick.put(peer + " " + change.hlc(), written.size());
        if (other != null) {
            throw new Violation(
                    "I7", "transactions " + other + " and " + written.size() + " of peer " + peer + " have one time");
        }
        Written transaction = new Written(written.size(), peer, change.hlc(), dots, deleted, pastOf(shown(peer), head));
        written.add(transaction);
        dots.keySet()
                .forEach(key -> byDocument.getOrDefault(key, new ArrayList<>()).add(transaction));
    }

    /**
     * A clock that was far ahead follows the wall clock back, and then passes times that it has issued before. That is safe for different documents,
     * and the checks of the dots still hold for each document.
     */
    private void forgetTicksIfClockWasCorrected(int peer, long tick) {
        if (HybridClock.isFarAhead(latestTickByPeer.getOrDefault(peer, 0L), HybridClock.milliseconds(tick))) {
            transactionByTick.keySet().removeIf(key -> key.startsWith(peer + " "));
            latestTickByPeer.remove(peer);
        }
        latestTickByPeer.merge(peer, tick, HybridClock::max);
    }

    /** Whether somebody deletes the document and somebody else writes it without knowing: some fields survive, and others do not. */
    private boolean isTorn(DocumentKey key, VersionVector before, boolean deletes) {
        return byDocument.getOrDefault(key, List.of()).stream()
                .anyMatch(other -> (deletes || other.deleted().contains(key)) && !before.covers(other.dot(key)));
    }

    /** What the peer's readers have been shown, what is visible at its head besides, and what all that depends on. */
    private SortedMap<DocumentKey, VersionVector> pastOf(Shown shown, Head head) {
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

    // ---- what is seen

    /** A commit was published: its state is what readers see from now on. */
    public void published(int peer, Commit commit) {
        Published state = commit.after();
        Shown shown = shown(peer);
        List<Written> fresh = new ArrayList<>();
        for (Touch touch : commit.touched()) {
            if (!isWatched(touch.key())) {
                continue;
            }
            Record record = state.record(touch.key());
            VersionVector vv = record == null ? VersionVector.EMPTY : record.vv();
            shown.note(touch.key(), commit.id(), vv);
            evictedWrites.shown(peer, touch.key(), vv);
            if (record != null) {
                equalVectorsMeanEqualStates(peer, touch.key(), record.document());
                for (Written transaction : byDocument.getOrDefault(touch.key(), List.of())) {
                    see(shown, transaction, touch.key(), vv, fresh);
                }
            }
        }
        check(peer, shown, state, fresh);
    }

    private void see(Shown shown, Written transaction, DocumentKey key, VersionVector vv, List<Written> fresh) {
        if (!shown.seen.get(transaction.id()) && vv.covers(transaction.dot(key))) {
            shown.seen.set(transaction.id());
            transaction.joinTo(shown.need);
            fresh.add(transaction);
        }
    }

    private void check(int peer, Shown shown, Published state, List<Written> fresh) {
        for (Written transaction : fresh) {
            transaction.dots().forEach((key, dot) -> {
                if (claims.isInOrder(peer, key) && !vv(state, key).covers(dot)) {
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
            if (!vector.isAtMost(has)
                    && (claims.isInOrder(peer, key)
                            || (record != null && claims.isInOrderWhileSelected(peer, record)))) {
                throw new Violation(
                        "I2",
                        "peer " + peer + " at commit " + state.commitId() + " lacks of " + name(key)
                                + " what something it shows depends on: has " + has + ", needs " + vector);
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

    // ---- what a crash leaves

    /** A process has opened the database again: nothing that was shown, sent or acknowledged may be gone. */
    public void reopened(int peer, Published state) {
        Shown shown = shown(peer);
        requireKept(
                "I8",
                peer,
                state,
                shown,
                Long.MAX_VALUE,
                key -> !shown.evicted.contains(key) && !claims.isOutlived(key) && !claims.isLocked(key),
                "what it had shown before");
        shown.evicted.clear();
        List<Written> fresh = seeAll(peer, state);
        for (Written transaction : List.copyOf(written)) {
            if (transaction.origin() == peer
                    && !shown.seen.get(transaction.id())
                    && !rolledBack.get(transaction.id())) {
                lose(transaction);
            }
        }
        check(peer, shown, state, fresh);
    }

    /** The whole folder was put back to an older state, or is another one's: what it shows begins anew, and others may know more of it. */
    public void restored(int peer, Published state) {
        Shown before = shown(peer);
        shownByPeer.remove(peer);
        evictedWrites.restored(peer);
        seeAll(peer, state);
        // A document that went back is out of order from now on, like an evicted one.
        for (DocumentKey key : before.history.keySet()) {
            if (!before.at(key, Long.MAX_VALUE).equals(vv(state, key))) {
                claims.evicted(key);
            }
        }
        for (Written transaction : written) {
            if (transaction.origin() == peer && !shown(peer).seen.get(transaction.id())) {
                rolledBack.set(transaction.id());
                transactionByTick.remove(peer + " " + transaction.time());
                transaction.dots().keySet().forEach(claims::evicted);
            }
        }
    }

    private List<Written> seeAll(int peer, Published state) {
        Shown shown = shown(peer);
        List<Written> fresh = new ArrayList<>();
        // INITIAL documents belong to no transaction, and a crash may come between their commit and its publication.
        TreeSet<DocumentKey> keys = new TreeSet<>(truth.keySet());
        keys.addAll(shown.history.keySet());
        for (DocumentKey key : keys) {
            VersionVector vv = vv(state, key);
            shown.note(key, state.commitId(), vv);
            evictedWrites.shown(peer, key, vv);
            for (Written transaction : byDocument.getOrDefault(key, List.of())) {
                see(shown, transaction, key, vv, fresh);
            }
        }
        return fresh;
    }

    /**
     * The writer does not know the transaction any more, so nobody may. From now on it never was: later events of the same actor would
     * look as if they included it, and its dot is free again.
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
        byDocument.values().forEach(transactions -> transactions.remove(transaction));
        transactionByTick.remove(transaction.origin() + " " + transaction.time());
    }

    /** The receiver has, durably, everything that it is promised of what the supplier had shown at its commit. */
    void has(
            String invariant,
            int receiver,
            Published state,
            int supplier,
            long commit,
            Predicate<DocumentKey> promised) {
        requireKept(
                invariant,
                receiver,
                state,
                shown(supplier),
                commit,
                promised,
                "what peer " + supplier + " had at commit " + commit);
    }

    private static void requireKept(
            String invariant,
            int peer,
            Published state,
            Shown shown,
            long commit,
            Predicate<DocumentKey> concerned,
            String what) {
        shown.history.keySet().forEach(key -> {
            VersionVector had = shown.at(key, commit);
            if (!had.isAtMost(vv(state, key)) && concerned.test(key)) {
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

    // ---- what all agree on in the end

    /** See {@link EvictedWrites#requireKept}. */
    void evictionsLostNothing(int device, Published state, boolean hasServer) {
        evictedWrites.requireKept(device, state, hasServer, key -> byDocument.getOrDefault(key, List.of()));
    }

    /** Between two neighbours: the receiver has everything of the supplier's that it is owed, and nothing older. */
    void caughtUp(int supplier, Published has, int receiver, Published gets) {
        try (ChangeScan scan = has.changes(null, 0, null)) {
            for (ChangeEntry entry = scan.next(); entry != null; entry = scan.next()) {
                Record record = has.record(entry.key());
                if (record != null
                        && !(record.isTombstone() && claims.isOutlived(entry.key()) && gets.record(entry.key()) == null)
                        && isOwed(supplier, receiver, record, gets.record(entry.key()))
                        && !record.vv().isAtMost(vv(gets, entry.key()))) {
                    throw new Violation(
                            "I4",
                            "peer " + receiver + " has of " + name(entry.key()) + " only " + vv(gets, entry.key())
                                    + ", and its neighbour " + supplier + " has " + record.vv());
                }
            }
        }
    }

    /**
     * Everything that was ever written counts here, and every deletion too, were it forgotten since. Only for worlds in which nobody loses power and
     * nobody is away for longer than servers remember.
     */
    void isTrue(int peer, Published state) {
        truth.forEach((key, document) -> {
            Record record = state.record(key);
            String shown = record == null ? "" : liveState(record.document());
            if (!claims.isLocked(key) && !shown.equals(liveState(document))) {
                throw new Violation(
                        "I5",
                        "peer " + peer + " shows in the end of " + name(key) + " " + shown + ", not "
                                + liveState(document));
            }
        });
    }

    /** By kind the receiver's own version decides: what no longer matches there is left as it is. */
    private boolean isOwed(int supplier, int receiver, Record has, @Nullable Record gets) {
        return claims.isOwed(supplier, receiver, has.key())
                || claims.isOwedWhileSelected(supplier, receiver, gets == null ? has : gets);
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

    /** The events that a write builds on: those of the stored document, and those of the copy that its stub keeps. */
    private static VersionVector knownToWriter(Head head, Change.Write write) {
        DocumentKey key = write.key();
        Image image = head.newest().image();
        Delta kept = Eviction.stubOf(image.eviction(image.collection(key.collection()), key.id()))
                .keptDocument();
        return kept == null || !kept.vv().isAtMost(write.delta().vv())
                ? head.vv(key)
                : head.vv(key).join(kept.vv());
    }
}
