package io.ibid.postgres.change;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Finds the writes that make up a stored document. Stateless. */
public final class SurvivingWrites {
    private SurvivingWrites() {}

    /** Whether the document was deleted and inserted again after a time, so that its counters have begun anew. */
    public static boolean isReinsertedAfter(Document document, long hlc) {
        return document.exists()
                && document.reap().size() > 0
                && document.reap().greatest().hlc() > hlc
                && of(document).stream()
                        .anyMatch(write ->
                                write.path().depth() == 0 && write.dot().hlc() > hlc);
    }

    /** Returns the assignments that have lost only against their own value, as the pull writes it again after an eviction. */
    public static List<FieldWrite> repeatedBy(Predicate<Actor> isConnector, Document document) {
        List<FieldWrite> writes = new ArrayList<>();
        Slots slots = document.slots();
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.slot(i);
            int last = slot.size() - 1;
            for (int cell = 0; cell < last; cell++) {
                if (slot.cell(cell) instanceof Cell.Register
                        && slot.cell(cell).equals(slot.cell(last))
                        && isConnector.test(slot.dot(last).actor())) {
                    writes.add(new FieldWrite(slots.key(i).path(), slot.dot(cell), null));
                }
            }
        }
        return writes;
    }

    /** Returns the inserts that are concurrent with a later one. */
    public static List<FieldWrite> losingInserts(Document document) {
        List<FieldWrite> writes = new ArrayList<>();
        Slot inserts = document.slots().get(SlotKey.EXIST);
        for (int i = 0; inserts != null && i < inserts.winner(); i++) {
            if (inserts.cell(i).equals(Cell.EXISTS)) {
                writes.add(new FieldWrite(Path.ROOT, inserts.dot(i), null));
            }
        }
        return writes;
    }

    /** Returns the winning write of each field, the shares and the RESTART of each counter, and the insert or the deletion. */
    public static List<FieldWrite> of(Document document) {
        List<FieldWrite> writes = new ArrayList<>(FieldWrite.between(new Document(), document));
        if (!document.exists()) {
            // A removal after which its actor has written again is that of a field, or of an earlier life.
            writes.removeIf(write -> write.path().depth() == 0
                    && write.dot().hlc() < document.vv().get(write.dot().actor()));
        }
        Slots slots = document.slots();
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.slot(i);
            for (int cell = 0; cell < slot.size(); cell++) {
                if (slot.cell(cell) instanceof Cell.Counter share
                        && share.epoch().actor().equals(slot.dot(cell).actor())) {
                    writes.add(new FieldWrite(slots.key(i).path(), share.epoch(), null));
                }
            }
        }
        return writes;
    }
}
