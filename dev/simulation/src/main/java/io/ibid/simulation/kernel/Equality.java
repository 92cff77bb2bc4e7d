package io.ibid.simulation.kernel;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;

/** Compares the states of two replicas. */
final class Equality {

    private Equality() {}

    /**
     * The part of a state that is a function of the events. It omits the markers of removed fields, which each replica
     * purges on its own.
     *
     * @param live the key, the dot and the content of each cell, in the order of the slots
     */
    record State(VersionVector vv, List<Object> live, SortedMap<Path, Dot> epochs) {
        static State of(Document document) {
            List<Object> live = new ArrayList<>();
            for (int i = 0; i < document.slots().size(); i++) {
                Slot slot = document.slots().slot(i);
                for (int j = 0; j < slot.size(); j++) {
                    if (!(slot.cell(j) instanceof Cell.Tomb)) {
                        live.add(document.slots().key(i));
                        live.add(slot.dot(j));
                        live.add(slot.cell(j));
                    }
                }
            }
            return new State(document.vv(), live, document.epochs());
        }
    }

    static boolean state(Document a, Document b) {
        return State.of(a).equals(State.of(b));
    }

    /** Returns whether the documents are equal in everything that a store keeps. */
    static boolean everything(Document a, Document b) {
        return a.vv().equals(b.vv())
                && a.reap().equals(b.reap())
                && a.reapCommit() == b.reapCommit()
                && a.epochs().equals(b.epochs())
                && a.slots().equals(b.slots())
                && a.arrivals().equals(b.arrivals())
                && Objects.equals(a.hint(), b.hint());
    }
}
