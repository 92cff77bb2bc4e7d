package io.ibid.core.query.function;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The array functions that find an element by its {@code _id}, since an index from the screen may be stale. An unknown
 * id changes nothing, because another peer may have removed its element. An assignment fails if no object has an id.
 */
final class ElementFunctions {

    private ElementFunctions() {}

    static List<Function> all() {
        Function move = byId("array_move", 3, (list, a, budget) -> move(list, a[1], a[2]));
        return List.of(
                noting(move, (notes, arguments) -> notes.noteMove(arguments[1])),
                byId("array_update", 3, (list, a, budget) -> update(list, a[1], a[2])),
                byId("array_delete", 2, (list, a, budget) -> delete(list, a[1])));
    }

    /** Returns a function that, in an assignment, first passes its arguments to an action. */
    static Function noting(Function function, BiConsumer<ElementNotes, Value[]> action) {
        Function.NotingBody body = (arguments, in) -> {
            ElementNotes notes = in.elementNotes();
            if (notes != null) {
                action.accept(notes, arguments);
            }
            return function.apply(arguments, in);
        };
        return Function.lenient(function.name(), function.argumentsMin(), function.argumentsMax(), body);
    }

    private static Function byId(String name, int arity, AddedArrayFunctions.OfArray body) {
        return noting(AddedArrayFunctions.ofArray(name, arity, arity, false, body), (notes, arguments) -> {
            if (arguments[0] instanceof Value.Array(List<Value> list) && hasObjectsButNoId(list)) {
                throw new IbidException(
                        ErrorCode.QUERY_EVALUATION,
                        name + " finds an element by its _id, but no object in " + notes.subject()
                                + " has one. Give each element a string _id");
            }
        });
    }

    private static boolean hasObjectsButNoId(List<Value> list) {
        boolean hasObjects = false;
        for (Value element : list) {
            if (element instanceof Value.Struct fields) {
                if (!Truth.isMissing(fields.get("_id")) && !Truth.isNull(fields.get("_id"))) {
                    return false;
                }
                hasObjects = true;
            }
        }
        return hasObjects;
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
