package io.ibid.core.store.image;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
                keepsFirst |= isEarliest(dot, old.vv());
            } else if (dot.hlc() != Edit.INITIAL_HLC) { // an initial document is meant to yield
                brought = dot;
            }
        }
        return brought == null || !keepsFirst ? null : new ConcurrentInsert(brought, newValues(old.vv(), now));
    }

    /** Tells the first insert from a later upsert, with which another upsert may be concurrent. */
    private static boolean isEarliest(Dot dot, VersionVector known) {
        for (int i = 0; i < known.size(); i++) {
            if (known.hlc(i) < dot.hlc()) {
                return false;
            }
        }
        return true;
    }

    private static Value.Struct newValues(VersionVector known, Document now) {
        Map<Path, Value> values = new TreeMap<>();
        for (int i = 0; i < now.slots().size(); i++) {
            Slot slot = now.slots().slot(i);
            for (int cell = 0; cell < slot.size(); cell++) {
                Value value = known.covers(slot.dot(cell)) ? null : valueOf(slot.cell(cell));
                if (value != null) {
                    values.put(now.slots().key(i).path(), value);
                }
            }
        }
        return Path.setAll(Value.Struct.EMPTY, values);
    }

    private static @Nullable Value valueOf(Cell cell) {
        return switch (cell) {
            case Cell.Register(Value value) -> value;
            case Cell.Attachment(Value.Struct token) -> token;
            case Cell.Counter counter -> Value.of(counter.base() + counter.increment());
            case Cell.PnCounter counter -> counter.increment();
            default -> null;
        };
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
