package io.ibid.core.crdt;

import io.ibid.core.threshold.Ablation;
import java.util.Set;
import java.util.TreeSet;

/**
 * The rule of no amnesia. An entry of a version vector says "all events of this actor up to then", so an actor may only write a
 * document while its copy has all events that the actor has ever issued on it. One that has discarded some (by EVICT, by dropping
 * the tombstone) and writes again would make every other replica drop them. It must write under a new actor instead.
 *
 * <p>A store therefore leaves a stub when it discards a document: the time of its own latest event on it.
 */
public final class Authorship {

    private Authorship() {}

    /** The stub to leave when the document is discarded; 0 when the actor has no event on it and none is needed. */
    public static long stub(Document document, Actor actor) {
        return document.vv().get(actor);
    }

    /**
     * Whether the store must take a new actor before it writes the document. INITIAL documents are exempt:
     * their event is the same whoever writes it.
     *
     * @param stubHlc the stub that was left when the document was discarded, 0 when there is none
     */
    public static boolean needsNewActor(VersionVector document, Actor actor, long stubHlc) {
        return !isObsolete(document, actor, stubHlc) && !Ablation.AMNESIA.isOn();
    }

    /** Whether the document has come back with everything that the stub stands for, so that the stub can go. */
    public static boolean isObsolete(VersionVector document, Actor actor, long stubHlc) {
        return Long.compareUnsigned(document.get(actor), stubHlc) >= 0;
    }

    /** The actors of a device's store in its first epochs, each with so many successors. */
    public static Set<Actor> actors(byte[] devicePublicKey, byte[] storeId, long epochs, int successors) {
        Set<Actor> actors = new TreeSet<>();
        for (long epoch = 0; epoch < epochs; epoch++) {
            Actor actor = Actor.derive(devicePublicKey, storeId, epoch);
            for (int i = 0; i <= successors; i++, actor = actor.successor()) {
                actors.add(actor);
            }
        }
        return actors;
    }
}
