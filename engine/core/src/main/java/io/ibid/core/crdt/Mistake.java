package io.ibid.core.crdt;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What some mistaken commits have done to one document, and how to take that back. See
 * docs/internals/decisions/undo.md. Mutable, and confined to one thread.
 */
public final class Mistake {
    /** The mistaken events, with one {@link UndoActors#range} for each writer. */
    VersionVector ranges = VersionVector.EMPTY;

    /** The document's events after the last mistaken commit. */
    VersionVector seen = VersionVector.EMPTY;

    final SortedMap<SlotKey, SlotDamage> damages = new TreeMap<>();

    /** Returns the greatest event of a statement that only the second vector has, or null. */
    public static @Nullable Dot lastEdit(VersionVector before, VersionVector after) {
        Dot last = null;
        for (int i = 0; i < after.size(); i++) {
            Dot event = new Dot(after.hlc(i), after.actor(i));
            if (!before.covers(event) && !UndoActors.contains(event.actor())) {
                last = last == null ? event : Dot.max(last, event);
            }
        }
        return last;
    }

    /**
     * Adds a mistaken commit, which follows all that were added before. Other commits may lie between them.
     *
     * @param after differs from {@code before} by an {@linkplain #lastEdit edit}
     * @param isLocal whether the commit is a transaction of this store, and so has only one event
     * @param present returns the events that the document has today
     */
    public void add(Document before, Document after, boolean isLocal, Supplier<VersionVector> present) {
        Dot event = Objects.requireNonNull(lastEdit(before.vv, after.vv));
        if (!before.vv.equals(seen) && !damages.isEmpty()) {
            new Reversal(this, before).dropSuperseded();
        }
        addEvents(before.vv, after.vv, isLocal);
        seen = after.vv;
        EventRanges mistaken = EventRanges.undoneIn(ranges);
        for (SlotKey key : changedSlots(before, after)) {
            // Taking an amount off twice would change the counter, whereas removing a cell twice changes nothing.
            if (!Amendment.isCounter(key)
                    || !EventRanges.undoneIn(present.get()).contains(event)) {
                damageOf(key, before, after).add(before, after, event, mistaken::contains);
            }
        }
    }

    /** Whether a commit has replaced a mistaken value. */
    public boolean isOverwrittenBy(Document before, Document after) {
        return !overwritten(before, after).isEmpty();
    }

    /** Adds a connector's commit that has respelled mistaken values, without its changes of other fields. */
    public void addEcho(Document before, Document after) {
        Dot event = Objects.requireNonNull(lastEdit(before.vv, after.vv));
        List<SlotDamage> respelled = overwritten(before, after);
        new Reversal(this, before).dropSuperseded();
        addEvents(before.vv, after.vv, true);
        seen = after.vv;
        respelled.forEach(damage -> damage.add(before, after, event, this::includes));
    }

    private List<SlotDamage> overwritten(Document before, Document after) {
        List<SlotDamage> found = new ArrayList<>();
        for (SlotDamage damage : damages.values()) {
            SortedMap<Dot, Cell> old = damage.countedCells(before);
            if (!Amendment.isCounter(damage.key)
                    && !old.isEmpty()
                    && includes(old.lastKey())
                    && !damage.countedCells(after).containsKey(old.lastKey())) {
                found.add(damage);
            }
        }
        return found;
    }

    private void addEvents(VersionVector before, VersionVector after, boolean isLocal) {
        for (int i = 0; i < after.size(); i++) {
            Actor writer = after.actor(i);
            if (before.get(writer) != after.hlc(i) && !UndoActors.contains(writer)) {
                // The documents of a transaction share the time of its event, and so the range's actor.
                long firstHlc = isLocal ? after.hlc(i) : before.get(writer) + 1;
                ranges = ranges.with(new Dot(after.hlc(i), rangeOf(writer, firstHlc)));
            }
        }
    }

    private Actor rangeOf(Actor writer, long firstHlc) {
        for (int i = 0; i < ranges.size(); i++) {
            if (UndoActors.writerOf(ranges.actor(i)) == UndoActors.fingerprint(writer)) {
                return ranges.actor(i);
            }
        }
        return UndoActors.range(writer, firstHlc);
    }

    private static SortedSet<SlotKey> changedSlots(Document before, Document after) {
        Slots old = before.slots.live();
        Slots now = after.slots.live();
        SortedSet<SlotKey> keys = new TreeSet<>();
        for (Slots slots : new Slots[] {old, now}) {
            for (int i = 0; i < slots.size(); i++) {
                keys.add(slots.key(i));
            }
        }
        keys.removeIf(key -> Objects.equals(old.get(key), now.get(key)));
        return keys;
    }

    private SlotDamage damageOf(SlotKey key, Document before, Document after) {
        Dot epoch = Amendment.epochOf(before, key);
        SlotDamage damage = damages.get(key);
        // A RESTART between two mistaken commits has replaced all that the first one did.
        if (damage == null || !damage.lastEpoch.equals(epoch)) {
            Slot slot = before.slots.get(key);
            boolean wasAbsent = (slot == null || !slot.isLive())
                    && !SlotDamage.startsFromNumber(key, before, after, this::includes);
            damage = new SlotDamage(key, wasAbsent, epoch);
            damages.put(key, damage);
        }
        return damage;
    }

    /** Whether the mistake has restarted a counter, so that the later versions must be passed to {@link #follow}. */
    public boolean hasRestartedCounter() {
        return damages.values().stream().anyMatch(SlotDamage::hasRestarted);
    }

    /** Keeps the increments in a later version that a mistaken RESTART hides. */
    public void follow(Document later) {
        damages.values().forEach(damage -> damage.keepHiddenShares(later));
    }

    /** Whether the last mistaken commit has left the document deleted. */
    public boolean hasDeleted() {
        SlotDamage existence = damages.get(SlotKey.EXIST);
        return existence != null && !existence.hasLeftValue;
    }

    public boolean includes(Dot event) {
        return EventRanges.undoneIn(ranges).contains(event);
    }

    /**
     * Drops a mistaken change that a connector has taken back. That has overwritten the other fields, but it has only
     * added to the counters, which an undo would correct a second time.
     */
    public void dropRejected(Value.Struct before, Value.Struct after) {
        for (SlotDamage damage : damages.values()) {
            if (Amendment.isCounter(damage.key)) {
                damage.dropRejected(
                        damage.key.path().valueIn(before), damage.key.path().valueIn(after));
            }
        }
    }

    /**
     * Returns the total of the removed share that a later one continues, or 0 if there is none. Returns null if the mistake
     * has removed no such counter, or has seen the later share too.
     */
    public @Nullable Long removedIncrementsBefore(Path counter, Dot share) {
        SlotDamage damage = damages.get(new SlotKey(counter, FieldType.COUNTER));
        if (damage == null || damage.removed.isEmpty() || seen.covers(share)) {
            return null;
        }
        long total = 0;
        for (Map.Entry<Dot, Cell> old : damage.removed.entrySet()) {
            if (old.getKey().actor().equals(share.actor()) && old.getValue() instanceof Cell.Counter earlier) {
                total = earlier.increment();
            }
        }
        return total;
    }

    /** Lets the undo take a further amount off a counter that it restores. */
    public void addExcess(Path counter, long amount) {
        SlotDamage damage = damages.get(new SlotKey(counter, FieldType.COUNTER));
        if (damage != null) {
            damage.added = Value.of(((Value.Int) damage.added).value() + amount);
        }
    }

    /** Drops the removed counters to which a new insertion has given their whole value. */
    public void dropCountersOf(Value.Struct inserted) {
        damages.values()
                .removeIf(damage -> Amendment.isCounter(damage.key)
                        && !damage.removed.isEmpty()
                        && !(damage.key.path().valueIn(inserted) instanceof Value.Missing));
    }

    /** Whether the mistake has removed a register whose value a document does not have. */
    public boolean hasRemovedOtherValuesThan(Value.Struct document) {
        return damages.values().stream()
                .anyMatch(damage -> !damage.removed.isEmpty()
                        && damage.removed.get(damage.removed.lastKey()) instanceof Cell.Register(Value value)
                        && !value.equals(damage.key.path().valueIn(document)));
    }

    /** Whether a version of the document has all the mistaken commits, as it must for {@link #undo}. */
    public boolean isIncludedIn(Document document) {
        return seen.isAtMost(document.vv);
    }

    /** Whether an earlier undo has taken the last mistaken commit back. */
    public boolean isUndoneIn(Document document) {
        EventRanges undone = EventRanges.undoneIn(document.vv);
        return damages.values().stream().allMatch(damage -> undone.contains(damage.lastEvent));
    }

    /** Whether a DELETE that is not part of the mistake has reached the document. */
    public boolean isDeletedIn(Document document) {
        return new Reversal(this, document).isDeleted;
    }

    /**
     * Takes the mistake back in a version that {@linkplain #isIncludedIn includes} it.
     *
     * @param isRestorable selects the attachments' tokens that may be restored
     * @return false if there is nothing to change, as after an earlier undo
     */
    public boolean undo(Document document, Predicate<Value.Struct> isRestorable) {
        if (!isIncludedIn(document)) {
            throw new AssertionError("the document " + document.vv + " lacks the mistake " + seen);
        }
        return new Reversal(this, document).write(isRestorable);
    }

    public void write(ByteWriter out) {
        ranges.write(out);
        seen.write(out);
        out.varint(damages.size());
        damages.values().forEach(damage -> damage.write(out));
    }

    /** Reads what {@link #write} wrote. */
    public static Mistake read(ByteReader in) {
        Mistake mistake = new Mistake();
        mistake.ranges = VersionVector.read(in);
        mistake.seen = VersionVector.read(in);
        for (long slots = in.varint(); slots > 0; slots--) {
            SlotDamage damage = SlotDamage.read(in);
            mistake.damages.put(damage.key, damage);
        }
        return mistake;
    }
}
