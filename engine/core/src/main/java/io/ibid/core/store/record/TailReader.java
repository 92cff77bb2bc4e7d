package io.ibid.core.store.record;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.CellCodec;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.DotCodec;
import io.ibid.core.crdt.Hint;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decodes the output of {@link TailWriter} back into a document. Used once. */
final class TailReader {

    private static final Dot[] NO_DOTS = new Dot[0];

    private final ByteReader in;
    private final Names names;
    private final long commit;
    private final int flags;
    private Runnable beforeField = () -> {};
    private final VersionVector vv;
    private VersionVector reap = VersionVector.EMPTY;
    private long reapCommit;
    private SortedMap<Path, Dot> epochs = Delta.NO_EPOCHS;
    private Dot[] eventDots = new Dot[0];
    private long[] eventCommits = new long[0];

    /** The map whose leaves become no cells, and the array that receives their events; see {@link #documentWithout}. */
    private @Nullable Path skippedMap;

    private @Nullable Dot[] skippedDots = NO_DOTS;

    /**
     * Reads up to the version vector.
     *
     * @param commit the record's commit
     */
    TailReader(ByteReader in, Names names, long commit) {
        this.in = in;
        this.names = names;
        this.commit = commit;
        this.flags = in.varint(TailWriter.ALL);
        this.vv = vector();
    }

    VersionVector vv() {
        return vv;
    }

    /** Whether only {@link #events} follow, and the {@link #nextEvent} of EXIST and of each leaf. */
    boolean isPlain() {
        return flags == TailWriter.EXIST;
    }

    void expectEnd() {
        in.expectEnd();
    }

    private VersionVector vector() {
        int size = in.count(2);
        long greatest = in.fixed64();
        Actor[] actors = new Actor[size];
        long[] hlcs = new long[size];
        for (int i = 0; i < size; i++) {
            actors[i] = names.actors.name(in.varint());
            hlcs[i] = greatest - in.varint();
        }
        return size == 0 ? VersionVector.EMPTY : VersionVector.ofSorted(actors, hlcs);
    }

    /**
     * Reads the rest.
     *
     * @param value the record's value; null for a tombstone
     */
    Document document(@Nullable View value, @Nullable Hint hint) {
        DotCodec dots = DotCodec.within(vv);
        removals(dots);
        Arrivals arrivals = events();
        Slots slots = exist(value == null ? 4 : value.size() + 2);
        if (value != null) {
            leaves(slots, value, Path.ROOT, true);
        }
        exceptions(slots, dots);
        return Document.restore(vv, reap, reapCommit, epochs, slots, arrivals, hint);
    }

    /**
     * As {@link #document}, without the slots that one map of the value expresses.
     *
     * @param leafDots receives the event of each register and attachment in that map; null for an exception
     */
    Document documentWithout(View value, Path map, @Nullable Dot[] leafDots) {
        skippedMap = map;
        skippedDots = leafDots;
        return document(value, null);
    }

    /**
     * Reads the rest, and returns the delta of the whole document without the slots that its value expresses.
     *
     * @param leafDots receives the event of each register and attachment in the value; null for an exception
     */
    Delta withoutLeaves(@Nullable Dot[] leafDots) {
        DotCodec dots = DotCodec.within(vv);
        removals(dots);
        events();
        Slots slots = exist(isPlain() ? 1 : 8);
        for (int i = 0; i < leafDots.length; i++) {
            leafDots[i] = nextEventOrException();
        }
        exceptions(slots, dots);
        return new Delta(vv, reap, epochs, slots, !reap.isEmpty(), VersionVector.EMPTY, null);
    }

    /** Reads the rest, and returns all slots but the registers that the value expresses. */
    Slots typedSlots(View value) {
        DotCodec dots = DotCodec.within(vv);
        removals(dots);
        events();
        Slots slots = exist(8);
        leaves(slots, value, Path.ROOT, false);
        exceptions(slots, dots);
        return slots;
    }

    /** Reads on, and returns whether the base lacks a purged removal or, if there is none, the events of all cells. */
    boolean isWantedWhole(Known base) {
        removals(DotCodec.within(vv));
        if (!reap.isEmpty()) {
            return !base.includes(reap, reapCommit);
        }
        events();
        for (int i = 0; i < eventDots.length; i++) {
            if (base.includes(VersionVector.of(eventDots[i].actor(), eventDots[i].hlc()), eventCommits[i])) {
                return false;
            }
        }
        return true;
    }

    private void removals(DotCodec dots) {
        if (RecordFlags.has(flags, TailWriter.REAP)) {
            reapCommit = absolute(in.varint());
            reap = dots.readVector(in);
        }
        if (RecordFlags.has(flags, TailWriter.EPOCHS)) {
            epochs = new TreeMap<>();
            for (int i = in.count(3); i > 0; i--) {
                epochs.put(CellCodec.readPath(in), dots.read(in));
            }
        }
    }

    Arrivals events() {
        int size = in.count(3);
        eventDots = new Dot[size];
        eventCommits = new long[size];
        for (int i = 0; i < size; i++) {
            int actor = in.varint(vv.size() - 1);
            long distance = in.varint();
            if (Long.compareUnsigned(distance, vv.hlc(actor)) >= 0) {
                throw new MalformedException("An event has a timestamp before the epoch");
            }
            eventDots[i] = new Dot(vv.hlc(actor) - distance, vv.actor(actor));
            eventCommits[i] = absolute(in.varint());
        }
        return size == 0 ? Arrivals.NONE : Arrivals.ofSorted(eventDots, eventCommits);
    }

    private long absolute(long relative) {
        return relative == 0 ? commit : relative;
    }

    private Dot event(long index) {
        if (index < 0 || index >= eventDots.length) {
            throw new MalformedException(
                    "Event index " + index + " is out of range; the record has " + eventDots.length);
        }
        return eventDots[(int) index];
    }

    private Slots exist(int capacity) {
        Slots slots = new Slots(capacity);
        if (RecordFlags.has(flags, TailWriter.EXIST)) {
            slots.append(SlotKey.EXIST, Slot.of(nextEvent(), Cell.EXISTS));
        }
        return slots;
    }

    /** Reads the exceptions, with which the tail ends. */
    private void exceptions(Slots slots, DotCodec dots) {
        if (RecordFlags.has(flags, TailWriter.EXCEPTIONS)) {
            int count = in.count(5);
            Slots listed = new Slots(Math.max(1, count));
            for (int i = 0; i < count; i++) {
                beforeField.run();
                SlotKey key = CellCodec.readKey(in);
                listed.put(key, exception(key, dots));
            }
            if (listed.size() < count || !slots.addAll(listed)) {
                throw new MalformedException("A slot appears twice in the record");
            }
        }
        in.expectEnd();
    }

    TailReader checking(Runnable check) {
        beforeField = check;
        return this;
    }

    private void leaves(Slots slots, View map, Path path, boolean withRegisters) {
        if (path.equals(skippedMap)) {
            for (int i = 0; i < skippedDots.length; i++) {
                skippedDots[i] = nextEventOrException();
            }
            return;
        }
        int size = map.size();
        for (int i = 0; i < size; i++) {
            beforeField.run();
            View child = map.child(i);
            FieldType type = child.fieldType();
            if (type == FieldType.MAP) {
                leaves(slots, child, path.child(map.name(i)), withRegisters);
            } else if (type == FieldType.REGISTER && !withRegisters) {
                nextEventOrException();
            } else if (type == FieldType.REGISTER || type == FieldType.ATTACHMENT) {
                leaf(slots, map, i, path, child);
            }
        }
    }

    private void leaf(Slots slots, View map, int index, Path path, View leaf) {
        Dot dot = nextEventOrException();
        if (dot == null) {
            return;
        }
        SlotKey key = new SlotKey(path.child(map.name(index)), leaf.fieldType());
        slots.append(key, Slot.of(dot, cell(leaf)));
    }

    /** Returns the cell of a register or an attachment. */
    static Cell cell(View leaf) {
        Value value = leaf.toValue();
        return value instanceof Value.Struct token && leaf.fieldType() == FieldType.ATTACHMENT
                ? new Cell.Attachment(token)
                : new Cell.Register(value);
    }

    Dot nextEvent() {
        Dot dot = nextEventOrException();
        if (dot == null) {
            throw new MalformedException("A cell has no event");
        }
        return dot;
    }

    /** Reads the event of the next leaf. Returns null if the leaf's slot is stored among the exceptions. */
    private @Nullable Dot nextEventOrException() {
        long number = eventDots.length == 1 ? 1 : in.varint();
        return number == 0 ? null : event(number - 1);
    }

    private Slot exception(SlotKey key, DotCodec dots) {
        int size = in.count(2);
        Dot[] cellDots = new Dot[size];
        Cell[] cells = new Cell[size];
        for (int i = 0; i < size; i++) {
            cellDots[i] = event(in.varint());
            cells[i] = CellCodec.read(in, key, dots);
        }
        return Slot.ofSorted(cellDots, cells);
    }
}
