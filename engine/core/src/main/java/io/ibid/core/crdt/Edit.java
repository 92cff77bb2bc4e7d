package io.ibid.core.crdt;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.Arrays;
import java.util.Collections;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One local event on one document: all writes of a transaction to it, under one dot.
 *
 * <p>A statement first calls the method for its kind ({@link #insert}, {@link #update}, {@link #delete} or
 * {@link #initial}), and then writes fields. A write replaces all cells in its slot, including those that readers do
 * not see. The event has seen them, so it supersedes them on every replica. The exceptions are counters, where
 * each actor has a cell of its own, and the values that the writer chooses to {@link #keep}.
 *
 * <p>The document is changed at once. {@link #delta()} returns the change, for the log and for other replicas.
 */
public final class Edit implements FieldWriter {

    /** The time of every INITIAL event, which is before all others. */
    public static final long INITIAL_HLC = 1;

    private final Document document;
    private final Dot dot;
    private final Dot[] onlyDot;
    private final VersionVector before;
    private Supplier<String> name = () -> "a document";

    private Runnable beforeWrite = () -> {};

    /** Null unless the statement has begun with {@link #create}. */
    private @Nullable Creation creation;

    /** Selects the PN counters whose totals are start values. Null unless the statement has begun with {@link #insertTotals}. */
    private @Nullable Predicate<Path> sharedTotals;

    private Set<Path> keptFields = Collections.emptySet();

    /** Null while the writes replace all cells. */
    private @Nullable BiPredicate<Path, Value> keptValues;

    /**
     * @param epoch the epoch that the counters of concurrent inserts share
     * @param isDeclaredName null if every counter must get its start
     */
    private record Creation(
            Dot epoch, boolean existed, @Nullable Predicate<Path> isDeclaredName) {}

    Edit(Document document, Dot dot, VersionVector before) {
        if (Long.compareUnsigned(dot.hlc(), before.maxHlc()) <= 0) {
            throw new AssertionError("event " + dot + " is not later than what it has seen, " + before);
        }
        this.document = document;
        this.dot = dot;
        this.onlyDot = new Dot[] {dot};
        this.before = before;
    }

    /** Sets how errors name the document. */
    public Edit naming(Supplier<String> documentName) {
        name = documentName;
        return this;
    }

    /** Sets a check that precedes the write of each cell, and stops a long edit by throwing. */
    public Edit checking(Runnable check) {
        beforeWrite = check;
        return this;
    }

    public Dot dot() {
        return dot;
    }

    /** Whether nothing was written, so that there is no event. */
    public boolean isEmpty() {
        return document.vv.equals(before);
    }

    /** Returns the change. Merged into the document as it was before this edit, it yields the present document. */
    public Delta delta() {
        return document.extract(new Known.ByVector(before));
    }

    // ---- the beginning of a statement

    /**
     * Begins an INSERT or upsert, after which the document exists. If the document was invisible, its old fields must
     * not reappear, so the cells of a hidden husk are removed first.
     */
    public void insert(boolean hideHusks) {
        if (!document.visible(hideHusks) && document.hasLiveCells() && !Ablation.INSERT_KEEPS_HIDDEN_CELLS.isOn()) {
            removeAll();
        }
        exist();
    }

    /**
     * As {@link #insert}, for numbers that may be copied totals. They restart a COUNTER. A new PN counter has no restart, so
     * it takes the number as its start value, and two such inserts do not add up.
     *
     * @param isDeclaredName as for {@link #create}
     */
    public void insertTotals(boolean hideHusks, Predicate<Path> isDeclaredName) {
        sharedTotals = isDeclaredName;
        insert(hideHusks);
    }

    /**
     * As {@link #insert}, but the numbers of counters are start values, which keep concurrent increments.
     *
     * @param isDeclaredName selects the counters that may get an actor of {@link CounterStarts}. Stores never purge an
     *     actor, so the path must not contain the app's data, such as the id of an element
     */
    public void create(boolean hideHusks, Predicate<Path> isDeclaredName) {
        beginCreation(hideHusks, isDeclaredName);
    }

    /** As {@link #create}, for an id that other peers insert too. Each counter gets its start, or its write fails. */
    public void createWithOthers(boolean hideHusks) {
        beginCreation(hideHusks, null);
    }

    private void beginCreation(boolean hideHusks, @Nullable Predicate<Path> isDeclaredName) {
        boolean exists = document.exists();
        creation = new Creation(exists ? Dot.ZERO : CounterStarts.latestDeletion(document), exists, isDeclaredName);
        insert(hideHusks);
    }

    /**
     * Begins an UPDATE. It does not write EXIST, so that a concurrent DELETE still wins over it.
     *
     * @return false if there is no document to update; nothing may be written then
     */
    public boolean update(boolean hideHusks) {
        boolean visible = document.visible(hideHusks);
        if (visible && Ablation.UPDATE_WRITES_EXIST.isOn()) {
            exist();
        }
        return visible;
    }

    /**
     * Deletes the document.
     *
     * @param hint the last values, by which the tombstone is routed
     * @return false if there is no document to delete
     */
    public boolean delete(boolean hideHusks, @Nullable Hint hint) {
        if (!document.visible(hideHusks)) {
            return false;
        }
        removeAll();
        document.hint = hint;
        return true;
    }

    /**
     * Writes a document as it was "at the beginning of time". The dot is a function of the content, so all replicas
     * that start with the same defaults have the same event, and any real write is later.
     *
     * @return false, and writes nothing, if the id is already known here, whether as live, hidden or deleted
     */
    public boolean initial(String collection, DocumentId id, InitialContent content) {
        return initial(
                content,
                Ablation.INITIAL_TAKES_FRESH_DOT.isOn()
                        ? dot
                        : new Dot(INITIAL_HLC, Actor.initial(collection, id, content.canonicalBytes())));
    }

    /** As {@link #initial}, but writes a {@link LocalSeed}. */
    public boolean localSeed(InitialContent content) {
        return initial(content, LocalSeed.DOT);
    }

    private boolean initial(InitialContent content, Dot start) {
        boolean undelete = Ablation.INITIAL_OVER_TOMBSTONE.isOn() && !document.visible(false);
        if (!document.isBlank() && !undelete) {
            return false;
        }
        record(start);
        document.slots.put(SlotKey.EXIST, Slot.of(start, Cell.EXISTS));
        content.forEach((key, cell) ->
                document.slots.put(slotKey(key.path(), key.type()), Slot.of(start, initial(cell, start))));
        return true;
    }

    /**
     * A counter that starts at 0 joins the epoch {@link Dot#ZERO}, which all replicas share. Any other value is a
     * RESTART.
     */
    private Cell initial(Cell cell, Dot start) {
        return cell instanceof Cell.Counter counter && (counter.base() != 0 || Ablation.INITIAL_ZERO_OPENS_EPOCH.isOn())
                ? new Cell.Counter(start, counter.base(), 0)
                : cell;
    }

    // ---- fields

    /**
     * Lets the following writes leave some values of registers and attachments in place. These keep their dots, so every
     * replica has the siblings that a concurrent write would have left.
     *
     * @param fields the paths whose winning value may stay, and which {@link #unset} leaves alone
     * @param values selects the values that stay; null for none
     */
    public void keep(Set<Path> fields, @Nullable BiPredicate<Path, Value> values) {
        keptFields = fields;
        keptValues = values;
    }

    /** Writes EXIST, which states that the document exists. */
    public void exist() {
        write(SlotKey.EXIST, Cell.EXISTS);
    }

    @Override
    public void set(Path path, Value value) {
        if (value instanceof Value.Missing) {
            throw new IllegalArgumentException("MISSING is no content for '" + path + "'");
        }
        replace(slotKey(path, FieldType.REGISTER), new Cell.Register(value));
    }

    @Override
    public void map(Path path) {
        write(slotKey(path, FieldType.MAP), Cell.MAP_MARKER);
    }

    /** As {@link #map}, but writes nothing if the map has its marker already. */
    public void keepMap(Path path) {
        if (!document.hasMapMarker(path)) {
            map(path);
        }
    }

    @Override
    public void attachment(Path path, Value.Struct token) {
        replace(slotKey(path, FieldType.ATTACHMENT), new Cell.Attachment(token));
    }

    @Override
    public void counter(Path path, long value) {
        if (creation == null) {
            restart(path, value);
        } else {
            start(slotKey(path, FieldType.COUNTER), value, creation);
        }
    }

    /** Writes the start and an empty share in the shared epoch, or restarts a counter that cannot join it. */
    private void start(SlotKey key, long value, Creation insert) {
        Path path = key.path();
        Dot epoch = insert.epoch();
        Slot slot = document.slots.get(key);
        Dot current = Variants.currentEpoch(slot, document.epoch(path));
        boolean isSuperseded = current.compareTo(epoch) > 0;
        boolean isShown = slot != null && Variants.isPresent(slot, current);
        if (isSuperseded && isShown && insert.existed()) {
            return; // the copy in a stub has brought back a RESTART, which beats a start
        }
        boolean wouldAddToHusk = isShown && !insert.existed() && current.equals(epoch);
        if (isSuperseded
                || wouldAddToHusk
                || epoch.equals(dot)
                || !shareStart(key, epoch, Value.of(value), insert.isDeclaredName())) {
            restart(path, value);
        } else {
            addToShare(key, epoch, 0);
        }
    }

    /** Writes a start in the millisecond before this insert, unless it is 0. Returns false if the counter gets none. */
    private boolean shareStart(SlotKey key, Dot epoch, Value value, @Nullable Predicate<Path> isDeclaredName) {
        if (ValueOrder.compare(value, Value.of(0)) == 0) {
            return true;
        }
        if (isDeclaredName != null && (!isDeclaredName.test(key.path()) || CounterStarts.isCrowded(before))) {
            return false;
        }
        boolean hasCapacity = CounterStarts.hasCapacity(document);
        if (!hasCapacity && isDeclaredName == null) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    "Cannot give the counter " + key.path() + " a start value, because " + name.get()
                            + " has had too many. Insert 0 there and then increment, or use a new id");
        }
        long milliseconds = HybridClock.milliseconds(dot.hlc()) - 1;
        Dot start = CounterStarts.dot(CounterStarts.actor(key, epoch), milliseconds, value);
        return hasCapacity
                && milliseconds > 0
                && CounterStarts.add(document, key, start, CounterStarts.cell(key, epoch, value));
    }

    /** Returns the value that one variant other than a map has by now, or null. */
    public @Nullable Node variant(Path path, FieldType type) {
        return document.variant(slotKey(path, type));
    }

    /**
     * Precedes a change of a counter. If the counter is absent, the plain number of the same name becomes its start.
     *
     * @param seesLatest whether the statement sees a number that is later than the counter, which must then start anew
     */
    public void startFromNumber(Path path, FieldType type, boolean seesLatest) {
        SlotKey key = slotKey(path, type);
        PlainStarts plain = PlainStarts.of(document, key);
        if (plain == null) {
            return;
        }
        Node counter = document.variant(key);
        boolean isSeen = counter == null || (seesLatest && plain.writtenAt().compareTo(counter.dot()) > 0);
        if (isSeen && !plain.show()) {
            if (type == FieldType.COUNTER) {
                restart(path, ((Value.Int) plain.number()).value());
            } else {
                pnSet(path, plain.number());
            }
        }
        if (isSeen || plain.isCounted()) {
            unset(path, FieldType.REGISTER);
        }
    }

    /** Sets a counter, and discards the increments that this event has not seen. */
    public void restart(Path path, long value) {
        write(slotKey(path, FieldType.COUNTER), new Cell.Counter(dot, value, 0));
    }

    /**
     * Adds to a counter. The event replaces this actor's cell of the current epoch, and all cells of older epochs.
     * Other actors' shares of the current epoch stay. A new counter joins the epoch that all replicas without a RESTART
     * share, so that the first increments of two peers add up.
     */
    public void increment(Path path, long amount) {
        SlotKey key = slotKey(path, FieldType.COUNTER);
        Slot slot = document.slots.get(key);
        Dot epoch = Variants.currentEpoch(slot, document.epoch(path));
        if (Ablation.INCREMENT_OPENS_EPOCH.isOn() && Variants.newestEpoch(slot) == null) {
            epoch = dot;
        }
        addToShare(key, epoch, amount);
    }

    /** Lets the {@link HiddenStarts} of a counter count, before an increment drops their cells. */
    public void revealStart(Path path) {
        HiddenStarts.reveal(document, slotKey(path, FieldType.COUNTER));
    }

    private void addToShare(SlotKey key, Dot epoch, long amount) {
        Slot slot = document.slots.get(key);
        long base = 0;
        long increment = amount;
        Slot.Builder cells = new Slot.Builder();
        for (int i = 0; slot != null && i < slot.size(); i++) {
            if (slot.cell(i) instanceof Cell.Counter counter && counter.epoch().equals(epoch)) {
                if (slot.dot(i).actor().equals(dot.actor())) {
                    base += counter.base();
                    increment += counter.increment();
                } else {
                    cells.append(slot.dot(i), counter);
                }
            }
        }
        write(key, cells, new Cell.Counter(epoch, base, increment));
    }

    /** Adds to a PN counter: an Int or a finite Float. */
    public void pnIncrement(Path path, Value amount) {
        SlotKey key = slotKey(path, FieldType.PN_COUNTER);
        Slot slot = document.slots.get(key);
        Value increment = amount;
        Slot.Builder cells = new Slot.Builder();
        for (int i = 0; slot != null && i < slot.size(); i++) {
            if (slot.cell(i) instanceof Cell.PnCounter counter) {
                if (slot.dot(i).actor().equals(dot.actor())) {
                    increment = PnSum.add(counter.increment(), increment);
                } else {
                    cells.append(slot.dot(i), counter);
                }
            }
        }
        write(key, cells, new Cell.PnCounter(increment));
    }

    /** Creates an absent PN counter with a start value. Returns false, and writes nothing, if it cannot get one. */
    public boolean pnStart(Path path, Value number) {
        boolean hasStart = shareStart(slotKey(path, FieldType.PN_COUNTER), Dot.ZERO, number, anyPath -> true);
        if (hasStart) {
            pnIncrement(path, Value.of(0));
        }
        return hasStart;
    }

    @Override
    public void pnSet(Path path, Value number) {
        SlotKey key = slotKey(path, FieldType.PN_COUNTER);
        if ((creation != null || sharedTotals != null) && document.variant(key) == null) {
            // Without a start, this actor's share takes the number.
            shareStart(key, Dot.ZERO, number, creation == null ? sharedTotals : creation.isDeclaredName());
        }
        Slot slot = document.slots.get(key);
        pnIncrement(path, slot == null ? number : PnSum.subtract(number, PnSum.of(slot)));
    }

    /**
     * UNSET: removes one type variant of the path, a MAP with everything below it, except the values to {@link #keep}.
     *
     * @param type null removes all variants
     * @return whether there was anything to remove
     */
    public boolean unset(Path path, @Nullable FieldType type) {
        checkDepth(path);
        if (keptFields.contains(path)) {
            return false;
        }
        Slots slots = document.slots;
        // The slots at the path and below it are adjacent.
        int first = slots.firstFrom(path);
        int end = first;
        while (end < slots.size() && slots.key(end).path().startsWith(path)) {
            end++;
        }
        boolean[] removed = new boolean[end - first];
        int live = 0;
        for (int i = 0; i < removed.length; i++) {
            removed[i] = isRemoved(slots.key(first + i), path, type);
            live += removed[i] && slots.slot(first + i).isLive() ? 1 : 0;
        }
        if (live == 0) {
            return false;
        }
        DocumentBounds.requireCapacityForActor(document, dot.actor(), name);
        remove(first, removed, StoreThreshold.UNSET_MARKED_FIELDS.isExceededBy(live));
        return true;
    }

    /** Whether a slot at or below the path is removed with this type variant of the path. */
    private static boolean isRemoved(SlotKey key, Path path, @Nullable FieldType type) {
        return type == null || type == (key.path().depth() == path.depth() ? key.type() : FieldType.MAP);
    }

    /** Removes every cell of the document. */
    public void removeAll() {
        if (!document.slots.isEmpty()) {
            boolean[] removed = new boolean[document.slots.size()];
            Arrays.fill(removed, true);
            remove(0, removed, true);
        }
    }

    /** @param removed marks the slots to remove, counted from {@code first} */
    private void remove(int first, boolean[] removed, boolean withoutTombs) {
        Slots slots = document.slots;
        record(dot);
        for (int i = 0; i < removed.length; i++) {
            Slot slot = slots.slot(first + i);
            if (!removed[i] || !slot.isLive()) {
                continue;
            }
            Slot.Builder siblings = keptSiblings(slots.key(first + i));
            if (siblings != null) {
                write(slots.key(first + i), siblings, Cell.TOMB);
                removed[i] = false;
                continue;
            }
            Dot epoch = Variants.newestEpoch(slot);
            if (epoch != null && !Ablation.REMOVAL_FORGETS_EPOCH.isOn()) {
                // Otherwise a later increment could not be distinguished from one that a RESTART has discarded.
                document.remember(slots.key(first + i).path(), epoch);
            }
            if (!withoutTombs) {
                slots.replace(first + i, Slot.of(onlyDot, Cell.TOMB));
            }
        }
        if (withoutTombs) {
            boolean[] kept = new boolean[slots.size()];
            for (int i = 0; i < kept.length; i++) {
                kept[i] = i < first || i >= first + removed.length || !removed[i - first];
            }
            slots.retain(kept);
            document.reap = document.reap.with(dot);
            document.reapCommit = Arrivals.PENDING;
        }
    }

    /** Writes a register or an attachment beside the newest of the cells to {@link #keep}. */
    private void replace(SlotKey key, Cell cell) {
        Slot.Builder siblings = keptSiblings(key);
        if (siblings == null) {
            write(key, cell);
        } else {
            write(key, siblings, cell);
        }
    }

    /** Returns the newest of a slot's cells to {@link #keep}, or null if it has none. */
    private Slot.@Nullable Builder keptSiblings(SlotKey key) {
        BiPredicate<Path, Value> isSelected = keptValues;
        Slot slot = isSelected == null ? null : document.slots.get(key);
        if (isSelected == null || slot == null) {
            return null;
        }
        int[] kept = IntStream.range(0, slot.size())
                .filter(i -> isKept(key.path(), slot, i, isSelected))
                .toArray();
        int first = StoreThreshold.UNREAD_SIBLINGS.isExceededBy(kept.length)
                ? kept.length - (int) StoreThreshold.UNREAD_SIBLINGS.value()
                : 0;
        Slot.Builder siblings = new Slot.Builder();
        for (int i = first; i < kept.length; i++) {
            siblings.append(slot.dot(kept[i]), slot.cell(kept[i]));
        }
        return kept.length == 0 ? null : siblings;
    }

    /** An event has one cell in a slot, so it cannot keep what an earlier statement of its transaction has written. */
    private boolean isKept(Path path, Slot slot, int index, BiPredicate<Path, Value> isSelected) {
        if (slot.dot(index).compareTo(dot) >= 0 || (index == slot.winner() && !keptFields.contains(path))) {
            return false;
        }
        return switch (slot.cell(index)) {
            case Cell.Register(Value value) -> isSelected.test(path, value);
            case Cell.Attachment(Value.Struct token) -> isSelected.test(path, token);
            default -> false;
        };
    }

    private void write(SlotKey key, Cell cell) {
        beforeWrite.run();
        requireCapacity();
        record(dot);
        document.hint = null;
        document.slots.put(key, Slot.of(onlyDot, cell));
    }

    private void write(SlotKey key, Slot.Builder othersCells, Cell own) {
        beforeWrite.run();
        requireCapacity();
        record(dot);
        document.hint = null;
        othersCells.append(dot, own);
        Slot slot = othersCells.build();
        if (slot == null) {
            throw new AssertionError("a slot without the cell that was just put into it");
        }
        document.slots.put(key, slot);
    }

    private void record(Dot event) {
        document.vv = document.vv.with(event);
    }

    private void requireCapacity() {
        DocumentBounds.requireCapacityForActor(document, dot.actor(), name);
        DocumentBounds.requireCapacityForDot(document, name);
    }

    private SlotKey slotKey(Path path, @Nullable FieldType type) {
        checkDepth(path);
        return new SlotKey(path, Ablation.ONE_SLOT_FOR_ALL_TYPES.isOn() ? FieldType.REGISTER : type);
    }

    private static void checkDepth(Path path) {
        if (path.depth() == 0 || StoreThreshold.FIELD_PATH_KEYS.isExceededBy(path.depth())) {
            throw new IbidException(
                    ErrorCode.STORE_CRDT,
                    "cannot write the field '" + path + "': its path has " + path.depth() + " keys; 1 to "
                            + StoreThreshold.FIELD_PATH_KEYS.value() + " are allowed");
        }
    }
}
