package io.ibid.core.crdt;

import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The name under which a store writes a document. Each opening of the store writes under an {@link Actor} of its own,
 * which consists of the author's first 12 bytes and the opening's random id. Immutable.
 *
 * <p>An entry of a version vector means "all events of this actor up to this time". So an actor may write a document
 * only while its copy has all events that the actor has ever issued on that document; otherwise other replicas would
 * drop the missing ones. A store can lose its own events in two ways:
 *
 * <ul>
 *   <li><b>It discards them</b>, by an eviction or by purging a tombstone. The store knows that, leaves a stub, and
 *       continues under the author's {@link #successor}.
 *   <li><b>It is rolled back</b>, or copied. The store cannot know that, so an opening does not continue the actor of
 *       an earlier one ({@link #actorFor}).
 * </ul>
 *
 * <p>A server's connectors write under actors of their own ({@link #connectorActorFor}). When a device brings lost writes
 * back, a connector can thus tell the values of its source from those of the server's statements.
 *
 * <p>See docs/internals/decisions/rollbacks.md.
 *
 * @param name 16 bytes. Releases up to 0.3.0 use the name itself as their actor
 */
public record Author(Actor name) {
    private static final long OPENING_BITS = 0xffff_ffffL;

    /** These bits of the opening's id are all set in a connector's actor, and in no other. */
    private static final int CONNECTOR_MARK = 0xff00_0000;

    /** Returns the author of a device's store in one epoch. It differs whenever one of the three arguments does. */
    public static Author derive(byte[] devicePublicKey, byte[] storeId, long epoch) {
        MessageDigest digest = Sha256.digest();
        digest.update(devicePublicKey);
        digest.update(storeId);
        digest.update(ByteBuffer.allocate(Long.BYTES).putLong(epoch).array());
        return new Author(Actor.ofHash(digest.digest()));
    }

    /** Returns the author that takes over a document of which this author has discarded events. */
    public Author successor() {
        return new Author(Actor.ofHash(Sha256.digest().digest(name.bytes())));
    }

    /**
     * Returns a test for the actors of a device's store: those of its first epochs, each with the given number of
     * successors.
     */
    public static Predicate<Actor> actorsOf(byte[] devicePublicKey, byte[] storeId, long epochs, int successors) {
        Set<Actor> prefixes = new TreeSet<>();
        for (long epoch = 0; epoch < epochs; epoch++) {
            Author author = derive(devicePublicKey, storeId, epoch);
            for (int i = 0; i <= successors; i++, author = author.successor()) {
                prefixes.add(prefixOf(author.name));
            }
        }
        return actor -> prefixes.contains(prefixOf(actor));
    }

    /** Returns the bytes that an actor shares with all other actors of its author, padded with zeros. */
    public static Actor prefixOf(Actor actor) {
        return new Actor(actor.high(), actor.low() & ~OPENING_BITS);
    }

    /** Whether the two are actors of one author, in the same opening or in different ones. */
    public static boolean isSame(Actor one, Actor other) {
        return new Author(one).owns(other);
    }

    /** Returns this author's actor in one opening of its store. */
    public Actor actor(int opening) {
        return withId((opening & CONNECTOR_MARK) == CONNECTOR_MARK ? opening & Integer.MAX_VALUE : opening);
    }

    /** Returns the actor of this author's connectors in one opening of its store. */
    public Actor connectorActor(int opening) {
        return withId(opening | CONNECTOR_MARK);
    }

    private Actor withId(int id) {
        return Ablation.ONEACTOR.isOn() ? name : new Actor(name.high(), name.low() & ~OPENING_BITS | id & OPENING_BITS);
    }

    public boolean owns(Actor actor) {
        return actor.high() == name.high() && ((actor.low() ^ name.low()) & ~OPENING_BITS) == 0;
    }

    /**
     * Returns the actor under which an opening writes a document that has all events of this author.
     *
     * <p>Every actor stays in the version vector for ever. So a document that has its share of this author's actors
     * gets no further one, and each opening draws one of them. Two histories of a store then collide only if they draw
     * the same actor.
     */
    public Actor actorFor(VersionVector document, int opening) {
        return ownOrDrawn(document, actor(opening), opening, firstIndex(document), connectorIndex(document));
    }

    /** Like {@link #actorFor}, for a connector. The two kinds of actors have a share each, and never mix. */
    public Actor connectorActorFor(VersionVector document, int opening) {
        int first = connectorIndex(document);
        return ownOrDrawn(document, connectorActor(opening), opening, first, endIndex(document, first));
    }

    private static Actor ownOrDrawn(VersionVector document, Actor own, int opening, int first, int end) {
        int count = end - first;
        return document.indexOf(own) < 0
                        && StoreThreshold.OWN_ACTORS_TIMES_ALL.isReachedBy((long) count * document.size())
                ? document.actor(first + (int) ((opening & OPENING_BITS) % count))
                : own;
    }

    /**
     * Returns the time of the last event that this store has written in the document as this author, or 0 if there is
     * none. A version with that event has all earlier ones. The opening's own event takes precedence, because a later
     * one can only come from a copy of the store.
     */
    public long lastEvent(VersionVector document, int opening) {
        int connectors = connectorIndex(document);
        return HybridClock.max(
                ownOrLatest(document, actor(opening), firstIndex(document), connectors),
                ownOrLatest(document, connectorActor(opening), connectors, endIndex(document, connectors)));
    }

    private static long ownOrLatest(VersionVector document, Actor own, int first, int end) {
        long last = document.get(own);
        if (last != 0) {
            return last;
        }
        for (int i = first; i < end; i++) {
            last = HybridClock.max(last, document.hlc(i));
        }
        return last;
    }

    /**
     * Whether the document has the event that {@link #lastEvent} has returned for another version of it; true for 0.
     */
    public boolean hasEvent(VersionVector document, long hlc) {
        for (int first = firstIndex(document), end = endIndex(document, first); first < end; first++) {
            if (document.hlc(first) == hlc) {
                return true;
            }
        }
        return hlc == 0;
    }

    /**
     * Whether the document lacks events that this author has discarded, so that only its successor may write it.
     *
     * @param discardedHlc the {@link #lastEvent} of the discarded version; 0 for none
     */
    public boolean needsSuccessor(VersionVector document, long discardedHlc) {
        return !hasEvent(document, discardedHlc) && !Ablation.AMNESIA.isOn();
    }

    /** A version vector is sorted, so the actors of one author are adjacent. */
    private int firstIndex(VersionVector document) {
        return indexFrom(document, prefixOf(name));
    }

    /** The actors of an author's connectors are its last ones. */
    private int connectorIndex(VersionVector document) {
        return indexFrom(document, new Actor(name.high(), prefixOf(name).low() | CONNECTOR_MARK & OPENING_BITS));
    }

    private static int indexFrom(VersionVector document, Actor least) {
        int index = document.indexOf(least);
        return index < 0 ? -index - 1 : index;
    }

    private int endIndex(VersionVector document, int first) {
        int end = first;
        while (end < document.size() && owns(document.actor(end))) {
            end++;
        }
        return end;
    }
}
