package io.ibid.core.store.image;

import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.CounterStarts;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An insert that a merge brings to a document which its author did not know. An insert replaces the earlier ones that
 * its author has seen, so the document's first insert survives beside it.
 *
 * @param values what the merge has brought, including the values that have lost against the document's
 */
record ConcurrentInsert(Dot dot, Value.Struct values) {

    static @Nullable ConcurrentInsert find(Document old, Document now) {
        Slot inserts = now.slots().get(SlotKey.EXIST);
        if (inserts == null || inserts.size() < 2) {
            return null;
        }
        Dot brought = null;
        boolean keepsFirst = false;
        for (int i = 0; i < inserts.size(); i++) {
            Dot dot = inserts.dot(i);
            if (inserts.cell(i) instanceof Cell.Tomb) {
                continue;
            }
            if (old.vv().covers(dot)) {
                keepsFirst |= isEarliest(dot, old.vv()) || followsDeletion(dot, old);
            } else if (dot.hlc() != Edit.INITIAL_HLC) { // an initial document is meant to yield
                brought = dot;
            }
        }
        return brought == null || !keepsFirst ? null : new ConcurrentInsert(brought, broughtValues(brought, old, now));
    }

    /** A merged value that only repeats the document's, as a lost connector's does, does not hide the insert's own. */
    private static Value.Struct broughtValues(Dot insert, Document old, Document now) {
        Value.Struct brought = values(now, dot -> !old.vv().covers(dot));
        Map<Path, Value> hidden = new TreeMap<>();
        for (int i = 0; i < now.slots().size(); i++) {
            SlotKey key = now.slots().key(i);
            Slot known = old.slots().get(key);
            if (known != null
                    && now.slots().slot(i).cell(insert) instanceof Cell.Register(Value own)
                    && key.path().valueIn(brought).equals(valueOf(known, any -> true))) {
                hidden.put(key.path(), own);
            }
        }
        return Path.setAll(brought, hidden);
    }

    /** Returns the inserts that a merge brings together with a later, concurrent one. Each was its author's first. */
    static List<Dot> losers(@Nullable Record old, Document now) {
        Slot inserts = now.slots().get(SlotKey.EXIST);
        if (inserts == null || inserts.size() < 2) {
            return List.of();
        }
        List<Dot> brought = new ArrayList<>();
        for (int i = 0; i < inserts.size(); i++) {
            Dot dot = inserts.dot(i);
            if (inserts.cell(i) instanceof Cell.Exists
                    && dot.hlc() != Edit.INITIAL_HLC
                    && (old == null || !old.vv().covers(dot))) {
                brought.add(dot);
            }
        }
        return brought.size() < 2 || (old == null && !isEarliest(brought.getFirst(), now.vv()))
                ? List.of()
                : brought.subList(0, brought.size() - 1);
    }

    /** Returns all that the author of an insert has written. */
    static Value.Struct valuesOf(Dot insert, Document now) {
        return values(now, dot -> Author.isSame(insert.actor(), dot.actor()));
    }

    /** Returns the fields of a document without all that the authors of these inserts have written. */
    static Value.Struct without(List<Dot> inserts, Document now) {
        return values(now, dot -> inserts.stream().noneMatch(insert -> Author.isSame(insert.actor(), dot.actor())));
    }

    /** Whether an insert has made a deleted document anew, so that no cell is older. */
    private static boolean followsDeletion(Dot dot, Document document) {
        Slots slots = document.slots();
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.slot(i);
            if (slot.dot(0).hlc() < dot.hlc() && !CounterStarts.isStart(slot.dot(0), slot.cell(0))) {
                return false;
            }
        }
        return !document.reap().isEmpty();
    }

    /** Tells the first insert from a later upsert, with which another upsert may be concurrent. */
    private static boolean isEarliest(Dot dot, VersionVector events) {
        VersionVector known = CounterStarts.withoutShared(events);
        for (int i = 0; i < known.size(); i++) {
            if (known.hlc(i) < dot.hlc()) {
                return false;
            }
        }
        return true;
    }

    private static Value.Struct values(Document now, Predicate<Dot> isMeant) {
        Map<Path, Value> values = new TreeMap<>();
        for (int i = 0; i < now.slots().size(); i++) {
            Value value = valueOf(now.slots().slot(i), isMeant);
            if (value != null) {
                values.put(now.slots().key(i).path(), value);
            }
        }
        return Path.setAll(Value.Struct.EMPTY, values);
    }

    /** Returns the newest of these cells that has a value, or the sum of these shares. */
    private static @Nullable Value valueOf(Slot slot, Predicate<Dot> isMeant) {
        Value value = null;
        long increments = 0;
        for (int i = 0; i < slot.size(); i++) {
            if (isMeant.test(slot.dot(i)) && !CounterStarts.isStart(slot.dot(i), slot.cell(i))) {
                increments += slot.cell(i) instanceof Cell.Counter counter ? counter.increment() : 0;
                value = switch (slot.cell(i)) {
                    case Cell.Register(Value assigned) -> assigned;
                    case Cell.Attachment(Value.Struct token) -> token;
                    case Cell.Counter counter ->
                        Value.of(CounterStarts.valueIn(slot, counter.epoch()) + counter.base() + increments);
                    case Cell.PnCounter counter -> counter.increment();
                    case Cell.MapMarker marker -> Value.Struct.EMPTY;
                    default -> value;
                };
            }
        }
        return value;
    }

    /**
     * Returns a document as it was before a merge, but with the start values that the merge has brought to its counters.
     * A row that exists keeps its count, so only the increments of a concurrent insert may differ from the result.
     */
    static Value.Struct withNewStarts(Value.Struct before, Document old, Document now) {
        Map<Path, Value> counts = new TreeMap<>();
        for (int i = 0; i < now.slots().size(); i++) {
            SlotKey key = now.slots().key(i);
            long change = key.type() == FieldType.COUNTER ? CounterStarts.changeOfStart(old, now, key) : 0;
            if (change != 0 && key.path().valueIn(before) instanceof Value.Int(long count)) {
                counts.put(key.path(), Value.of(count + change));
            }
        }
        return counts.isEmpty() ? before : Path.setAll(before, counts);
    }

    /** Adds the insert itself if it has lost, so that a connector can tell whether it was pushed before. */
    List<FieldWrite> withWrite(List<FieldWrite> writes) {
        FieldWrite insert = new FieldWrite(Path.ROOT, dot, null);
        List<FieldWrite> all = new ArrayList<>(writes);
        if (!all.contains(insert)) {
            all.addFirst(insert);
        }
        return all;
    }
}
