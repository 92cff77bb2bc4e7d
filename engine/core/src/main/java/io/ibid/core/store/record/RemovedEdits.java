package io.ibid.core.store.record;

import io.ibid.core.crdt.Node;
import io.ibid.core.list.StoredList;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code removed_edits(document)}: the values that were written into elements of declared lists while other
 * peers removed those elements. Used once.
 */
final class RemovedEdits {
    private final List<Value> entries = new ArrayList<>();

    private RemovedEdits() {}

    /** Returns an array of {@code {path, edited}}, or MISSING if there are no such edits. */
    static Value of(Record record, Typing typing) {
        if (record.guarded(() -> record.tail().isPlain())) {
            return Value.MISSING; // nothing was removed
        }
        RemovedEdits edits = new RemovedEdits();
        edits.visit(record.document().reading().root(), Path.ROOT, typing.shapeAt(Path.ROOT));
        return edits.entries.isEmpty() ? Value.MISSING : new Value.Array(edits.entries);
    }

    /** @param path names an element by its key alone, as {@code unsaved()} does */
    private void visit(@Nullable Node node, Path path, @Nullable FieldShape shape) {
        if (shape == null || !(node instanceof Node.Branch map)) {
            return;
        }
        for (int i = 0; i < map.size(); i++) {
            Path child = path.child(map.name(i));
            Node field = map.field(i).shown();
            if (shape.kind() != ShapeKind.LIST) {
                visit(field, child, shape.child(map.name(i)));
                continue;
            }
            Node element = elementOf(field);
            if (element != null && StoredList.isRemains(field.value())) {
                add(child, element.value());
            } else {
                visit(element, child, shape.element());
            }
        }
    }

    private static @Nullable Node elementOf(Node field) {
        if (field instanceof Node.Branch entry) {
            for (int i = 0; i < entry.size(); i++) {
                if (entry.name(i).equals(StoredList.VALUE)) {
                    return entry.field(i).shown();
                }
            }
        }
        return null;
    }

    private void add(Path element, Value edited) {
        Value path =
                new Value.Array(element.keys().stream().<Value>map(Value::of).toList());
        entries.add(
                Value.Struct.builder().put("edited", edited).put("path", path).build());
    }
}
