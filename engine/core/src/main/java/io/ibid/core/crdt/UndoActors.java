package io.ibid.core.crdt;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Path;
import io.ibid.core.value.Sha256;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * The actors under which an undo writes. To every other part, and to peers of earlier releases, they are actors like
 * any other. Their bytes hold all that a later merge or undo must know, so that knowledge travels with the document.
 * Bytes 4 to 7 name the kind. See docs/internals/decisions/undo.md.
 */
public final class UndoActors {
    /** "und", followed by the letter of the kind. */
    private static final int MARK = 0x756e6400;

    /** Writes a restored cell, at the time of its original. */
    private static final int STAND_IN = MARK | 'S';

    /** Writes the removals and the corrections of one undo. */
    private static final int REVERSAL = MARK | 'R';

    /** Removes the stand-ins that a late edit has superseded. */
    private static final int SETTLEMENT = MARK | 'L';

    /** Writes no cell. Its entry in a version vector names a range of one actor's events as undone. */
    private static final int RANGE = MARK | 'U';

    /** Writes no cell. Its entry names the counter epoch whose shares count in the epoch of an undone RESTART. */
    private static final int BRIDGE = MARK | 'B';

    private static final long UPPER_HALF = 0x7fff_ffff_0000_0000L;

    private UndoActors() {}

    /** Whether an undo, and not a statement, writes under this actor. */
    public static boolean contains(Actor actor) {
        int kind = (int) actor.high();
        return (kind & ~0xff) == MARK
                && (kind == STAND_IN || kind == REVERSAL || kind == SETTLEMENT || kind == RANGE || kind == BRIDGE);
    }

    /** Whether the events include an undo. */
    public static boolean occurIn(VersionVector vv) {
        return reversalsIn(vv) > 0;
    }

    /** Whether the remote events include an undo that the local ones lack. */
    static boolean bringsUndo(VersionVector remote, VersionVector local) {
        return reversalsIn(remote.join(local)) > reversalsIn(local);
    }

    /** Returns a test for the events that an undo has taken back. */
    public static Predicate<Dot> undoneIn(VersionVector vv) {
        return EventRanges.undoneIn(vv)::contains;
    }

    /** Whether an undo has restored a cell of this event, or a later cell of its writer. */
    public static boolean hasRestored(VersionVector vv, Dot event) {
        for (int i = 0; i < vv.size(); i++) {
            if (isStandIn(vv.actor(i))
                    && vv.hlc(i) >= event.hlc()
                    && fingerprint(vv.actor(i)) == fingerprint(event.actor())) {
                return true;
            }
        }
        return false;
    }

    /** Whether an actor writes the restored cells of a statement's actor. */
    public static boolean standsInFor(Actor actor, Actor writer) {
        return isStandIn(actor) && !contains(writer) && fingerprint(actor) == fingerprint(writer);
    }

    static int reversalsIn(VersionVector vv) {
        int reversals = 0;
        for (int i = 0; i < vv.size(); i++) {
            reversals += (int) vv.actor(i).high() == REVERSAL ? 1 : 0;
        }
        return reversals;
    }

    static boolean isStandIn(Actor actor) {
        return (int) actor.high() == STAND_IN;
    }

    static boolean isRange(Actor actor) {
        return (int) actor.high() == RANGE;
    }

    /** Whether a statement has written the cell of this dot, or the original that the cell stands in for. */
    static boolean isEdit(Dot dot) {
        return isStandIn(dot.actor()) || !contains(dot.actor());
    }

    /** Returns 31 bits that tell the actors of one document apart. A stand-in has those of its original. */
    static int fingerprint(Actor actor) {
        if (isStandIn(actor)) {
            return (int) (actor.low() >>> Integer.SIZE);
        }
        long mixed = (actor.high() ^ actor.low()) * 0x9e37_79b9_7f4a_7c15L;
        return (int) (((mixed ^ mixed >>> Integer.SIZE) * 0x9e37_79b9_7f4a_7c15L) >>> (Integer.SIZE + 1));
    }

    /** Whether the two dots are of one actor, or of its stand-ins. */
    static boolean haveSameWriter(Dot one, Dot other) {
        return fingerprint(one.actor()) == fingerprint(other.actor());
    }

    /** Whether the two dots are of one event, or of its stand-ins. */
    static boolean areSameEvent(Dot one, Dot other) {
        return one.hlc() == other.hlc() && haveSameWriter(one, other);
    }

    /**
     * Returns the dot of a cell's stand-in. It keeps the time and the first bytes of the actor, and so the cell's rank
     * among its siblings.
     *
     * @param restorer the {@link #reversal} or {@link #bridge} that brings the stand-in
     */
    static Dot standIn(Dot original, Actor restorer) {
        long low = (long) fingerprint(original.actor()) << Integer.SIZE | (restorer.low() & 0xffff_ffffL);
        return new Dot(original.hlc(), new Actor((original.actor().high() & UPPER_HALF) | STAND_IN, low));
    }

    static Actor reversal(ByteWriter identity) {
        return new Actor(REVERSAL, hash(identity) & 0xffff_ffffL);
    }

    /** Returns the actor of the undo that has brought a stand-in. */
    static Actor reversalOf(Actor standIn) {
        return new Actor(REVERSAL, standIn.low() & 0xffff_ffffL);
    }

    /** The actor depends on both sides of the merge, so two peers that choose the same one write the same cells. */
    static Actor settlement(VersionVector restored, VersionVector edited) {
        ByteWriter identity = new ByteWriter();
        restored.write(identity);
        edited.write(identity);
        return new Actor(SETTLEMENT, hash(identity));
    }

    /** Returns the event, without a cell, which states that no later share of its writer includes this one. */
    static Dot closure(Path counter, Dot share) {
        ByteWriter identity = new ByteWriter().varint(fingerprint(share.actor()));
        CellCodec.writePath(identity, counter);
        return new Dot(share.hlc(), new Actor(SETTLEMENT, hash(identity)));
    }

    /** Returns the actor whose entry covers a writer's undone events from a time on. */
    static Actor range(Actor writer, long firstHlc) {
        return new Actor((long) fingerprint(writer) << Integer.SIZE | RANGE, firstHlc);
    }

    static int writerOf(Actor range) {
        return (int) (range.high() >>> Integer.SIZE);
    }

    static long firstHlcOf(Actor range) {
        return range.low();
    }

    static Actor bridge(Path counter, Dot epoch) {
        ByteWriter identity = new ByteWriter();
        CellCodec.writePath(identity, counter);
        DotCodec.PLAIN.write(identity, epoch);
        return new Actor(BRIDGE, hash(identity));
    }

    private static long hash(ByteWriter identity) {
        return ByteBuffer.wrap(Sha256.digest().digest(identity.toByteArray())).getLong();
    }
}
