package io.ibid.core.crdt;

import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of one replicated document: a causal delta-CRDT (Almeida, Shoker, Baquero 2018) that consists of cells
 * under dots, with a version vector as its causal context.
 *
 * <p><b>Merging.</b> If one side has a cell that the other lacks, the other side has either removed it (its vector
 * covers the dot) or never seen it (its vector does not). That is the whole merge rule. It requires keeping all
 * concurrent values of a register, although only the one with the greatest dot is shown. If a merge dropped the loser,
 * a concurrent DELETE that has seen only the winner would leave nothing on one replica and the loser on another. Their
 * vectors would be equal, so nothing would ever repair the difference.
 *
 * <p><b>Removals.</b> Equal version vectors imply equal live cells. Removals that left no cell are recorded in
 * {@link #reap()}. A receiver that may lack one of them gets the complete state, in which absence means removal. So
 * field removals need no minimum lifetime, and their cells can be purged at any time ({@link #reapTombs}).
 *
 * <p>Mutable, and confined to one thread. Local writes go through {@link Edit}, and all other changes through
 * {@link #merge}.
 */
public final class Document {

    VersionVector vv = VersionVector.EMPTY;
    VersionVector reap = VersionVector.EMPTY;
    long reapCommit;
    SortedMap<Path, Dot> epochs = Delta.NO_EPOCHS;

    /** The {@link #epochs} while nothing else refers to them, so that the removal of many counters copies them once. */
    private @Nullable SortedMap<Path, Dot> unsharedEpochs;

    Slots slots = new Slots();
    Arrivals arrivals = Arrivals.NONE;

    @Nullable
    Hint hint;

    /** Creates a blank document, without any events. */
    public Document() {}

    /** Assembles a document from its stored parts. Takes ownership of the slots and the map. */
    public static Document restore(
            VersionVector vv,
            VersionVector reap,
            long reapCommit,
            SortedMap<Path, Dot> epochs,
            Slots slots,
            Arrivals arrivals,
            @Nullable Hint hint) {
        Document document = new Document();
        document.vv = vv;
        document.reap = reap;
        document.reapCommit = reapCommit;
        document.epochs = epochs;
        document.slots = slots;
        document.arrivals = arrivals;
        document.hint = hint;
        return document;
    }

    /** Returns a document that can be changed without changing this one. */
    public Document copy() {
        return restore(vv, reap, reapCommit, sharedEpochs(), slots.copy(), arrivals, hint);
    }

    /** Returns a document with only the cells of some events. It is for reading, and must never be merged. */
    public Document onlyEvents(Predicate<Dot> isKept) {
        Slots kept = new Slots();
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.slot(i);
            Slot.Builder cells = new Slot.Builder();
            for (int j = 0; j < slot.size(); j++) {
                if (isKept.test(slot.dot(j))) {
                    cells.append(slot.dot(j), slot.cell(j));
                }
            }
            Slot left = cells.build();
            if (left != null) {
                kept.appendTrusted(slots.key(i), left);
            }
        }
        return restore(vv, reap, reapCommit, sharedEpochs(), kept, arrivals.restrictedTo(kept, Arrivals.PENDING), null);
    }

    // ---- state

    /** Returns all events that are included. */
    public VersionVector vv() {
        return vv;
    }

    /** Returns removal events that left no cell. */
    public VersionVector reap() {
        return reap;
    }

    /**
     * Returns the local commit at which {@link #reap()} last grew: {@link Arrivals#PENDING} if that is not committed
     * yet, and 0 if it never grew.
     */
    public long reapCommit() {
        return reapCommit;
    }

    /** Returns, for each path of a counter, the greatest epoch that a removal has seen there. Unmodifiable. */
    public SortedMap<Path, Dot> epochs() {
        return Collections.unmodifiableSortedMap(sharedEpochs());
    }

    /** Returns the cells. Only a decoder may change them, by adding those that it has left out. */
    public Slots slots() {
        return slots;
    }

    public Arrivals arrivals() {
        return arrivals;
    }

    /**
     * Returns the local commit at which a cell's dot arrived, or {@link Arrivals#PENDING} if it is not committed yet.
     */
    public long arrivedAt(Dot dot) {
        return arrivals.get(dot);
    }

    /** Returns the last values that a deleted document keeps, or null if there are none. */
    public @Nullable Hint hint() {
        return hint;
    }

    /** Whether the document has no events at all, so that it neither exists nor is deleted. */
    public boolean isBlank() {
        return vv.isEmpty();
    }

    /** Whether any cell other than a removal is left, shown or not. */
    public boolean hasLiveCells() {
        for (int i = 0; i < slots.size(); i++) {
            if (slots.slot(i).isLive()) {
                return true;
            }
        }
        return false;
    }

    /** Whether the document has an INSERT that no DELETE has removed. */
    public boolean exists() {
        Slot slot = slots.size() == 0 || slots.key(0).type() != null ? null : slots.slot(0);
        return slot != null && slot.isLive();
    }

    /**
     * Whether the document exists and has no other slots, nor a counter epoch that its next writer would have to
     * respect.
     */
    public boolean hasOnlyExist() {
        return slots.size() == 1 && epochs.isEmpty() && exists();
    }

    /**
     * Whether readers see the document. They do if it {@linkplain #exists exists}, or if husks are shown and a
     * concurrently updated field has survived a DELETE.
     */
    public boolean visible(boolean hideHusks) {
        if (exists()) {
            return true;
        }
        for (int i = 0; !hideHusks && i < slots.size(); i++) {
            if (Variants.isPresent(slots.slot(i), epoch(slots.key(i).path()))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the document was deleted and no field has survived. The remaining state only carries the deletion to
     * other replicas.
     */
    public boolean isTombstone() {
        return !isBlank() && !visible(false);
    }

    /** Whether the map at a path was written explicitly, so that it stays when its last field is removed. */
    public boolean hasMapMarker(Path path) {
        Slot slot = slots.get(new SlotKey(path, FieldType.MAP));
        return slot != null && slot.isLive();
    }

    /** Returns the values that readers see, together with the hidden variants. */
    public Reading reading() {
        return Variants.read(this);
    }

    /** Returns the value that one slot other than EXIST shows by itself, or null. A map's marker shows an empty map. */
    public @Nullable Node variant(int index) {
        return Variants.variant(slots.slot(index), epoch(slots.key(index).path()));
    }

    /** As {@link #variant(int)}, and null if the document lacks the slot. */
    @Nullable
    Node variant(SlotKey key) {
        Slot slot = slots.get(key);
        return slot == null ? null : Variants.variant(slot, epoch(key.path()));
    }

    /**
     * Returns the values that concurrent writes have left at the path, the shown one first. There is one element for
     * each live cell of a register or an attachment, and one for each other type. The list is empty if the field is
     * absent.
     */
    public List<Sibling> siblings(Path path) {
        Field field = reading().field(path);
        return field == null ? List.of() : siblings(path, field);
    }

    /** As {@link #siblings(Path)}, for a field of the {@link #reading}, which is not built again. */
    public List<Sibling> siblings(Path path, Field field) {
        return Variants.siblings(this, path, field);
    }

    /** Returns what the COUNTER at the path would show without its increments. */
    public long counterBase(Path path) {
        Slot slot = slots.get(new SlotKey(path, FieldType.COUNTER));
        Dot epoch = Variants.currentEpoch(slot, epoch(path));
        long base = 0;
        for (int i = 0; slot != null && i < slot.size(); i++) {
            base += slot.cell(i) instanceof Cell.Counter share && share.epoch().equals(epoch) ? share.base() : 0;
        }
        return base;
    }

    /** Returns the greatest counter epoch that a removal has seen at the path, {@link Dot#ZERO} for none. */
    Dot epoch(Path path) {
        Dot epoch = epochs.isEmpty() ? null : epochs.get(path);
        return epoch == null ? Dot.ZERO : epoch;
    }

    // ---- writing

    /**
     * Begins a local event. A transaction has one event for each document, which its later statements continue.
     *
     * @param dot has a time greater than all of {@link #vv()} ({@link HybridClock}), and an actor that {@link Author}
     *     allows
     */
    public Edit edit(Dot dot) {
        return edit(dot, vv);
    }

    /**
     * Continues an event on a copy that was already edited under the same dot. {@code before} is the version vector at
     * the event's beginning.
     */
    public Edit edit(Dot dot, VersionVector before) {
        return new Edit(this, dot, before);
    }

    /** Assigns a commit id to the events that are still pending. {@link #merge} does this by itself. */
    public void stamp(long commit) {
        arrivals = arrivals.restrictedTo(slots, commit);
        if (reapCommit == Arrivals.PENDING) {
            reapCommit = commit;
        }
    }

    /**
     * Purges field removals: drops their cells, and adds their dots to {@link #reap()}. This is safe at any time and
     * needs no coordination, because a peer that lacks one of them gets the complete state from now on. Slots with a
     * live cell are left alone.
     *
     * @param beforeMs removals whose dots are before this time (milliseconds since 1970) are purged
     * @param keep how many of the later removals stay, counted from the newest
     * @return the number of purged slots. Unless it is 0, the record must be written although the vector is unchanged
     */
    public int reapTombs(long beforeMs, int keep) {
        List<Integer> tombs = new ArrayList<>();
        for (int i = 0; i < slots.size(); i++) {
            if (!slots.slot(i).isLive()) {
                tombs.add(i);
            }
        }
        tombs.sort((a, b) -> newest(slots.slot(a)).compareTo(newest(slots.slot(b))));
        boolean[] kept = new boolean[slots.size()];
        Arrays.fill(kept, true);
        int reaped = 0;
        while (reaped < tombs.size()) {
            Slot slot = slots.slot(tombs.get(reaped));
            if (!StoreThreshold.KEPT_FIELD_REMOVALS.observe(tombs.size() - reaped > keep)
                    && !StoreThreshold.KEPT_FIELD_REMOVAL_MS.observe(
                            HybridClock.milliseconds(newest(slot).hlc()) < beforeMs)) {
                break;
            }
            kept[tombs.get(reaped)] = false;
            for (int i = 0; i < slot.size() && !Ablation.PURGE_WITHOUT_RECORD.isOn(); i++) {
                reap = reap.with(slot.dot(i));
                // Uses the removal's own commit, because peers that have synced up to it need no new delta.
                reapCommit = Math.max(reapCommit, arrivedAt(slot.dot(i)));
            }
            reaped++;
        }
        if (reaped > 0) {
            slots.retain(kept);
            arrivals = arrivals.restrictedTo(slots, Arrivals.PENDING);
        }
        return reaped;
    }

    private static Dot newest(Slot slot) {
        return slot.dot(slot.size() - 1);
    }

    /** Raises the remembered epoch of a counter. */
    @SuppressWarnings("ReferenceEquality") // the very same map
    void remember(Path path, Dot epoch) {
        if (epoch.compareTo(epoch(path)) > 0) {
            if (epochs != unsharedEpochs) {
                epochs = new TreeMap<>(epochs);
                unsharedEpochs = epochs;
            }
            epochs.put(path, epoch);
        }
    }

    /** Returns the epochs for another holder. This document no longer changes that map. */
    SortedMap<Path, Dot> sharedEpochs() {
        unsharedEpochs = null;
        return epochs;
    }

    // ---- exchanging

    /** Returns the delta that a receiver in this state lacks. */
    public Delta extract(Known known) {
        return Extraction.extract(this, known);
    }

    /**
     * Returns the dots of all cells that a receiver in this state lacks, and those of {@link #reap()} if that has grown
     * since. A receiver that covers all of them has every event of this document.
     */
    public List<Dot> digest(Known known) {
        return Extraction.digest(this, known);
    }

    /** Whether this document has all events of the delta's floor. */
    public boolean applicable(Delta delta) {
        return Ablation.SKIP_FLOOR_CHECK.isOn() || delta.floor().isAtMost(vv);
    }

    /**
     * Joins the delta into this document. Never fails on a delta that {@link Delta#requireValid} accepts.
     *
     * @param delta must be {@link #applicable}
     * @param commit the local commit that this merge is part of
     */
    public MergeOutcome merge(Delta delta, long commit) {
        return Merge.merge(this, delta, commit);
    }

    /** Joins another version of the same store into this document. Its events keep the commits at which they arrived. */
    public void mergeStored(Document other) {
        merge(other.extract(Known.NOTHING), Arrivals.PENDING);
        arrivals = arrivals.completedBy(other.arrivals);
    }

    @Override
    public String toString() {
        return "Document" + slots + vv;
    }
}
