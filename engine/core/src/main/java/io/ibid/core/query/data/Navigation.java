package io.ibid.core.query.data;

import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;

/** Follows paths into values. A step that does not exist yields MISSING, and so does every step from MISSING. */
public final class Navigation {

    private Navigation() {}

    public static Value member(Value base, String name) {
        return base instanceof Value.Struct struct ? struct.get(name) : Value.MISSING;
    }

    /** Follows the keys of the path, starting at the given index. */
    public static Value follow(Value base, Path path, int from) {
        List<String> keys = path.keys();
        Value value = base;
        for (int i = from; i < keys.size(); i++) {
            value = member(value, keys.get(i));
        }
        return value;
    }

    /** Returns an element of an array, or MISSING. A negative index counts from the end. */
    public static Value element(Value base, long index) {
        if (!(base instanceof Value.Array(List<Value> elements))) {
            return Value.MISSING;
        }
        long position = index < 0 ? elements.size() + index : index;
        return position >= 0 && position < elements.size() ? elements.get((int) position) : Value.MISSING;
    }

    /** Returns a field of a document. The path may begin with {@code _id}. */
    public static Value field(Row row, Path path) {
        return path.key(0).equals("_id") ? follow(row.id(), path, 1) : row.field(path);
    }
}
