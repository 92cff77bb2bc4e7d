package io.ibid.core.store.record;

import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.CellCodec;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.DotCodec;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.value.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * Writes the tail of a record: the document's causal metadata, relative to its value. {@link TailReader} decodes it.
 *
 * <p>Confined to one thread. Writing may add to the dictionary of actors.
 */
final class TailWriter {

    static final int REAP = 1;
    static final int EPOCHS = 2;
    static final int EXIST = 4;
    static final int EXCEPTIONS = 8;
    static final int ALL = 15;

    private final ByteWriter out;
    private final Names names;
    private Arrivals events = Arrivals.NONE;
    private Dot lastDot = Dot.ZERO;
    private int lastEvent;
    private int greatestActor;

    TailWriter(ByteWriter out, Names names) {
        this.out = out;
        this.names = names;
    }

    /** Writes the tail of a document whose slots are EXIST and the leaves of its value. */
    void plain(Document document, long commit) {
        Slots slots = document.slots();
        head(document, EXIST, commit);
        events(document.vv(), document.arrivals(), commit);
        if (events.size() > 1) {
            for (int i = 0; i < slots.size(); i++) {
                out.varint(event(slots.slot(i).dot(0)) + 1L);
            }
        }
    }

    /** As above, for a pending document without any removals, given the dots of these slots. */
    void plain(VersionVector vv, Arrivals arrivals, Dot[] dots) {
        out.u8(EXIST);
        vector(vv);
        events(vv, arrivals, Arrivals.PENDING);
        if (events.size() > 1) {
            for (Dot dot : dots) {
                out.varint(event(dot) + 1L);
            }
        }
    }

    /**
     * Writes the tail of any document.
     *
     * @param rest EXIST and the other slots that the value does not express
     * @param leafDots the event of each register and attachment in the value; null if its slot is among the rest
     */
    void any(Document document, Arrivals arrivals, Slots rest, @Nullable Dot[] leafDots, long commit) {
        boolean exist = rest.size() > 0 && rest.key(0).type() == null && isSingle(rest.slot(0));
        int first = exist ? 1 : 0;
        head(document, (exist ? EXIST : 0) | (rest.size() > first ? EXCEPTIONS : 0), commit);
        events(document.vv(), arrivals, commit);
        if (events.size() > 1) {
            if (exist) {
                out.varint(event(rest.slot(0).dot(0)) + 1L);
            }
            for (Dot dot : leafDots) {
                out.varint(dot == null ? 0 : event(dot) + 1L);
            }
        }
        if (rest.size() > first) {
            out.varint(rest.size() - first);
            DotCodec dots = DotCodec.within(document.vv());
            for (int i = first; i < rest.size(); i++) {
                CellCodec.writeKey(out, rest.key(i));
                exception(rest.slot(i), dots);
            }
        }
    }

    private static boolean isSingle(Slot slot) {
        return slot.size() == 1 && slot.isLive();
    }

    private void exception(Slot slot, DotCodec dots) {
        out.varint(slot.size());
        for (int i = 0; i < slot.size(); i++) {
            out.varint(event(slot.dot(i)));
            CellCodec.write(out, slot.cell(i), dots);
        }
    }

    private void head(Document document, int flags, long commit) {
        VersionVector vv = document.vv();
        boolean reap = !document.reap().isEmpty();
        boolean epochs = !document.epochs().isEmpty();
        out.u8(flags | (reap ? REAP : 0) | (epochs ? EPOCHS : 0));
        vector(vv);
        if (reap || epochs) {
            DotCodec dots = DotCodec.within(vv);
            if (reap) {
                out.varint(relative(document.reapCommit(), commit));
                out.varint(document.reap().size());
                for (int i = 0; i < document.reap().size(); i++) {
                    dots.write(
                            out, new Dot(document.reap().hlc(i), document.reap().actor(i)));
                }
            }
            if (epochs) {
                out.varint(document.epochs().size());
                document.epochs().forEach((path, epoch) -> {
                    CellCodec.writePath(out, path);
                    dots.write(out, epoch);
                });
            }
        }
    }

    private void events(VersionVector vv, Arrivals arrivals, long commit) {
        events = arrivals;
        lastDot = Dot.ZERO;
        out.varint(events.size());
        for (int i = 0; i < events.size(); i++) {
            Dot dot = events.dot(i);
            int actor = vv.indexOf(dot.actor());
            out.varint(actor);
            out.varint(vv.hlc(actor) - dot.hlc());
            out.varint(relative(events.commit(i), commit));
        }
    }

    /** Returns the greatest actor number in the last written record. */
    int greatestActor() {
        return greatestActor;
    }

    /** Writes a version vector: actors as their numbers, and times as their distance to the greatest time. */
    private void vector(VersionVector vv) {
        long greatest = vv.maxHlc();
        greatestActor = 0;
        out.varint(vv.size()).fixed64(greatest);
        for (int i = 0; i < vv.size(); i++) {
            int number = names.actors.number(vv.actor(i));
            greatestActor = Math.max(greatestActor, number);
            out.varint(number);
            out.varint(greatest - vv.hlc(i));
        }
    }

    /** Encodes the record's own commit as 0, so that a record can be encoded before its commit is known. */
    private static long relative(long arrived, long commit) {
        if (arrived == commit) {
            return 0;
        }
        if (arrived == Arrivals.PENDING) {
            throw new AssertionError("an event that has not arrived, in a record of commit " + commit);
        }
        return arrived;
    }

    @SuppressWarnings("ReferenceEquality") // neighbours share the very same dot
    private int event(Dot dot) {
        // Neighbouring leaves mostly come from one event.
        if (dot != lastDot) {
            lastEvent = events.indexOf(dot);
            lastDot = dot;
            if (lastEvent < 0) {
                throw new AssertionError("the event table " + events + " lacks " + dot);
            }
        }
        return lastEvent;
    }
}
