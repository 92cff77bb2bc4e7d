package io.ibid.core.crdt;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Sha256;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds cells of a document that a delta's version vector covers, although its sender cannot have seen them. That
 * happens if two histories of a store have written under one actor, as a rolled-back store of release 0.3.0 does. The
 * merge would drop such a cell, or the sender would never get it.
 *
 * <p>Such a cell moves to an actor of its own, and keeps its time. The actor is a hash of the cell's dot, so all
 * replicas choose the same. A fork that leaves no such cell is not found, such as one in which both histories have only
 * incremented a counter. Used once.
 */
final class Fork {
    private final Document document;
    private final Delta delta;

    private Fork(Document document, Delta delta) {
        this.document = document;
        this.delta = delta;
    }

    /** Moves the cells that the sender has not seen to their own actors. Returns whether there were any. */
    static boolean separate(Document document, Delta delta) {
        Fork fork = new Fork(document, delta);
        boolean isFound = fork.separateDeletion();
        for (int i = 0; i < document.slots.size(); i++) {
            isFound |= fork.separate(i);
        }
        return isFound;
    }

    /**
     * A deletion leaves no cell, so it gets a second removal event. The sender then lacks a removal, and is sent the
     * complete document.
     */
    private boolean separateDeletion() {
        VersionVector reap = document.reap;
        // Every replica that has seen a deletion has it among its removals.
        if (reap.isEmpty() || document.exists() || !delta.reap().isEmpty() || !reap.isAtMost(delta.vv())) {
            return false;
        }
        if (UndoActors.occurIn(document.vv)) {
            return false; // an undo deletes by cells, which each replica purges at its own time
        }
        Dot removal = moved(new Dot(reap.hlc(0), reap.actor(0)));
        document.vv = document.vv.with(removal);
        document.reap = reap.with(removal);
        document.reapCommit = Arrivals.PENDING;
        return true;
    }

    private boolean separate(int index) {
        Slot slot = document.slots.slot(index);
        Slot sent = delta.slots().get(document.slots.key(index));
        int first = 0;
        while (first < slot.size() && !isUnseen(slot.dot(first), sent)) {
            first++;
        }
        if (first == slot.size()) {
            return false;
        }
        SortedMap<Dot, Cell> cells = new TreeMap<>();
        for (int i = 0; i < slot.size(); i++) {
            Dot dot = isUnseen(slot.dot(i), sent) ? moved(slot.dot(i)) : slot.dot(i);
            cells.put(dot, slot.cell(i));
            document.vv = document.vv.with(dot);
        }
        Slot.Builder separated = new Slot.Builder();
        cells.forEach(separated::append);
        document.slots.replace(index, Objects.requireNonNull(separated.build()));
        return true;
    }

    /**
     * Whether the sender's vector covers a cell that the sender cannot have seen. A sender that has seen a cell still
     * has it, or has a later cell in its slot, or has a later removal.
     */
    private boolean isUnseen(Dot dot, @Nullable Slot sent) {
        if (!delta.vv().covers(dot)) {
            return false;
        }
        if (sent == null && !delta.complete()) {
            // The floor covers the sender's cells in this slot, so a later one would have removed this cell here.
            return !delta.floor().covers(dot);
        }
        long latest = HybridClock.max(
                delta.reap().maxHlc(),
                sent == null ? 0 : sent.dot(sent.size() - 1).hlc());
        return Long.compareUnsigned(latest, dot.hlc()) < 0;
    }

    private static Dot moved(Dot dot) {
        byte[] hash = Sha256.digest()
                .digest(new ByteWriter(24)
                        .bytes(dot.actor().bytes())
                        .fixed64(dot.hlc())
                        .toByteArray());
        return new Dot(dot.hlc(), Actor.ofHash(hash));
    }
}
