package io.ibid.core.store.record;

import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import java.util.Collection;

/** The commits at which the present parts of a stored document have arrived in this store. Confined to one thread. */
public final class FieldArrivals {
    private final Document document;

    public FieldArrivals(Record record) {
        this.document = record.document();
    }

    /** Returns the arrival of the oldest live cell. That is the insert, unless an upsert has rewritten every field. */
    public long ofDocument() {
        long oldest = Long.MAX_VALUE;
        for (int i = 0; i < document.slots().size(); i++) {
            Slot slot = document.slots().slot(i);
            oldest = slot.isLive() ? Math.min(oldest, of(slot)) : oldest;
        }
        return oldest;
    }

    /** Returns the arrival of the last write or removal that concerns one of the fields, or 0 if there is none. */
    public long ofFields(Collection<Path> fields) {
        long newest = 0;
        for (int i = 0; i < document.slots().size(); i++) {
            Path path = document.slots().key(i).path();
            for (Path field : fields) {
                if (path.depth() > 0 && path.overlaps(field)) {
                    newest = Math.max(newest, of(document.slots().slot(i)));
                }
            }
        }
        return newest;
    }

    /** Returns the arrival of a register, or 0 if the path has none. */
    public long ofRegister(Path path) {
        Slot slot = document.slots().get(new SlotKey(path, FieldType.REGISTER));
        return slot == null ? 0 : of(slot);
    }

    private long of(Slot slot) {
        return document.arrivedAt(slot.dot(Math.max(0, slot.winner())));
    }
}
