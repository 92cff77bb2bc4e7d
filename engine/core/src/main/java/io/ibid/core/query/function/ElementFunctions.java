package io.ibid.core.query.function;

import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The array functions that find an element by its {@code _id}, since an index from the screen may be stale. An unknown
 * id changes nothing, because another peer may have removed its element.
 */
final class ElementFunctions {

    private ElementFunctions() {}

    static List<Function> all() {
        Function move =
                AddedArrayFunctions.ofArray("array_move", 3, 3, false, (list, a, budget) -> move(list, a[1], a[2]));
        return List.of(
                Function.lenient(move.name(), 3, 3, (arguments, in) -> {
                    in.noteMove(arguments[1]);
                    return move.apply(arguments, in);
                }),
                AddedArrayFunctions.ofArray("array_update", 3, 3, false, (list, a, budget) -> update(list, a[1], a[2])),
                AddedArrayFunctions.ofArray("array_delete", 2, 2, false, (list, a, budget) -> delete(list, a[1])));
    }

    private static Value move(List<Value> list, Value id, Value beforeId) {
        int from = indexOf(list, id);
        int to = Truth.isNull(beforeId) ? list.size() : indexOf(list, beforeId);
        if (from >= 0 && to >= 0) {
            Value element = list.remove(from);
            list.add(to > from ? to - 1 : to, element);
        }
        return new Value.Array(list);
    }

    private static @Nullable Value update(List<Value> list, Value id, Value changes) {
        if (!(changes instanceof Value.Struct fields)) {
            return Truth.isNull(changes) ? changes : null;
        }
        int index = indexOf(list, id);
        if (index >= 0) {
            Value.Struct.Builder updated = Value.Struct.builder();
            for (Value.Struct part : List.of((Value.Struct) list.get(index), fields)) {
                for (int i = 0; i < part.size(); i++) {
                    updated.put(part.name(i), part.value(i));
                }
            }
            list.set(index, updated.build());
        }
        return new Value.Array(list);
    }

    private static Value delete(List<Value> list, Value id) {
        int index = indexOf(list, id);
        if (index >= 0) {
            list.remove(index);
        }
        return new Value.Array(list);
    }

    /** Returns the index of the first object with this id, or -1. NULL equals no id. */
    private static int indexOf(List<Value> list, Value id) {
        for (int i = 0; !Truth.isNull(id) && i < list.size(); i++) {
            if (list.get(i) instanceof Value.Struct fields && ValueOrder.compare(fields.get("_id"), id) == 0) {
                return i;
            }
        }
        return -1;
    }
}
