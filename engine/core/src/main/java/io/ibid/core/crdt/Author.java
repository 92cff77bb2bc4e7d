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
 * <p>A server's connectors write under a name of their own ({@link #connector}). When a device brings lost writes back, a
 * connector can thus tell the values of its source from those of the server's statements.
 *
 * <p>See docs/internals/decisions/rollbacks.md.
 *
 * @param name 16 bytes. Releases up to 0.3.0 use the name itself as their actor
 */
public record Author(Actor name) {
    private static final long OPENING_BITS = 0xffff_ffffL;

    /** The last bit of an author's 12 bytes. Its connectors have the opposite value there. */
    private static final long CONNECTOR_BIT = OPENING_BITS + 1;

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
     * Returns the name under which this author's connectors write, or the reverse. The two names have a share of actors
     * each. Otherwise they count as one author, and have one stub.
     */
    public Author connector() {
        return new Author(new Actor(name.high(), name.low() ^ CONNECTOR_BIT));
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
                prefixes.add(leastOwned(author.name));
            }
        }
        return actor -> prefixes.contains(leastOwned(actor));
    }

    /** Returns the least actor that this one's author {@link #owns}. */
    private static Actor leastOwned(Actor actor) {
        return new Actor(actor.high(), actor.low() & ~(OPENING_BITS | CONNECTOR_BIT));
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
        return Ablation.ONE_ACTOR_PER_STORE.isOn()
                ? name
                : new Actor(name.high(), name.low() & ~OPENING_BITS | opening & OPENING_BITS);
    }

    /** Whether an actor is one of this author or of its {@link #connector}. */
    public boolean owns(Actor actor) {
        return matches(actor, OPENING_BITS | CONNECTOR_BIT);
    }

    private boolean matches(Actor actor, long ignoredBits) {
        return actor.high() == name.high() && ((actor.low() ^ name.low()) & ~ignoredBits) == 0;
    }

    /**
     * Returns the actor under which an opening writes a document that has all events of this author.
     *
     * <p>Every actor stays in the version vector for ever. So a document that has its share of this author's actors
     * gets no further one, and each opening draws one of them. Two histories of a store then collide only if they draw
     * the same actor.
     */
    public Actor actorFor(VersionVector document, int opening) {
        Actor own = actor(opening);
        if (document.indexOf(own) >= 0) {
            return own;
        }
        int first = firstIndex(document);
        int count = endIndex(document, first) - first;
        return StoreThreshold.OWN_ACTORS_TIMES_ALL.isReachedBy((long) count * document.size())
                ? document.actor(first + (int) ((opening & OPENING_BITS) % count))
                : own;
    }

    /**
     * Returns the time of the last event that this store has written in the document as this author, or 0 if there is
     * none. A version with that event has all earlier ones. The opening's own event takes precedence, because a later
     * one can only come from a copy of the store.
     */
    public long lastEvent(VersionVector document, int opening) {
        Author connector = connector();
        boolean hasOwnEvent = document.get(actor(opening)) != 0 || document.get(connector.actor(opening)) != 0;
        return HybridClock.max(
                lastEventOfName(document, opening, hasOwnEvent),
                connector.lastEventOfName(document, opening, hasOwnEvent));
    }

    /** An opening that draws its actor under one name may have written any of that name's events. */
    private long lastEventOfName(VersionVector document, int opening, boolean hasOwnEvent) {
        if (hasOwnEvent && actorFor(document, opening).equals(actor(opening))) {
            return document.get(actor(opening));
        }
        long last = 0;
        for (int first = firstIndex(document), end = endIndex(document, first); first < end; first++) {
            last = HybridClock.max(last, document.hlc(first));
        }
        return last;
    }

    /**
     * Whether the document has the event that {@link #lastEvent} has returned for another version of it; true for 0.
     */
    public boolean hasEvent(VersionVector document, long hlc) {
        return hlc == 0 || hasEventOfName(document, hlc) || connector().hasEventOfName(document, hlc);
    }

    private boolean hasEventOfName(VersionVector document, long hlc) {
        for (int first = firstIndex(document), end = endIndex(document, first); first < end; first++) {
            if (document.hlc(first) == hlc) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the document lacks events that this author has discarded, so that only its successor may write it.
     *
     * @param discardedHlc the {@link #lastEvent} of the discarded version; 0 for none
     */
    public boolean needsSuccessor(VersionVector document, long discardedHlc) {
        return !hasEvent(document, discardedHlc) && !Ablation.KEEP_ACTOR_AFTER_EVICT.isOn();
    }

    /** A version vector is sorted, so the actors of one author are adjacent. */
    private int firstIndex(VersionVector document) {
        int index = document.indexOf(prefixOf(name));
        return index < 0 ? -index - 1 : index;
    }

    private int endIndex(VersionVector document, int first) {
        int end = first;
        while (end < document.size() && matches(document.actor(end), OPENING_BITS)) {
            end++;
        }
        return end;
    }
}
