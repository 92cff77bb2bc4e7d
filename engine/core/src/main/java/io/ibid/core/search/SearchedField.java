package io.ibid.core.search;

import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Finds the strings of a field, in the same way for MATCH, RANK and full-text indexes. */
public final class SearchedField {

    private SearchedField() {}

    /**
     * Follows a path, which continues in each element of an array or a stored list. Returns NULL if the path leads
     * nowhere, and an array if it leads to several values.
     *
     * @param top the value of the path's first key
     */
    public static Value follow(Value top, Path path) {
        if (path.depth() == 1) {
            return top;
        }
        List<Value> found = new ArrayList<>();
        collect(top, path, 1, found);
        return found.isEmpty() ? Value.NULL : found.size() == 1 ? found.getFirst() : new Value.Array(found);
    }

    private static void collect(Value value, Path path, int depth, List<Value> found) {
        if (depth == path.depth()) {
            if (!value.equals(Value.MISSING)) {
                found.add(value);
            }
        } else if (value instanceof Value.Array array) {
            array.elements().forEach(element -> collect(element, path, depth, found));
        } else if (value instanceof Value.Struct map) {
            collect(map.get(path.key(depth)), path, depth + 1, found);
            for (int i = 0; i < map.size(); i++) {
                // An index knows no schema, so it recognizes the entries of a LIST by their fields.
                if (map.value(i) instanceof Value.Struct entry && entry.get("at") instanceof Value.Array) {
                    collect(entry.get("value"), path, depth, found);
                }
            }
        }
    }

    /**
     * Visits the strings of a value at any depth, without the keys of maps.
     *
     * @param check is called for each value, and throws to stop the work
     */
    public static void forEachString(Value value, Runnable check, Consumer<String> action) {
        check.run();
        if (value instanceof Value.Text text) {
            action.accept(text.value());
        } else if (value instanceof Value.Array array) {
            for (Value element : array.elements()) {
                forEachString(element, check, action);
            }
        } else if (value instanceof Value.Struct map) {
            for (int i = 0; i < map.size(); i++) {
                forEachString(map.value(i), check, action);
            }
        }
    }
}
