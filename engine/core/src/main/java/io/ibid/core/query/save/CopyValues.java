package io.ibid.core.query.save;

import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Compares values that have passed through an app's classes, which tell neither NULL from absent nor 10 from 10.0. */
final class CopyValues {
    private static final List<Value> ZEROS =
            List.of(Value.of(0), Value.FALSE, Value.of(""), Value.Array.EMPTY, Value.Struct.EMPTY);

    private CopyValues() {}

    static boolean isAbsent(Value value) {
        return value instanceof Value.Missing || value instanceof Value.Null;
    }

    static boolean areEqual(Value one, Value other) {
        return (isAbsent(one) && isAbsent(other))
                || ValueOrder.compare(one, other) == 0
                || ValueOrder.compare(withoutNulls(one), withoutNulls(other)) == 0;
    }

    /** Whether the stored value can be the one that was read. Many classes read an absent field as a zero. */
    static boolean isStillStored(Value read, Value stored) {
        if (read instanceof Value.Struct fields && (stored instanceof Value.Struct || isAbsent(stored))) {
            Value.Struct now = fieldsOf(stored);
            return namesOf(fields, now).stream().allMatch(name -> isStillStored(fields.get(name), now.get(name)));
        }
        return areEqual(read, stored) || (isAbsent(stored) && ZEROS.stream().anyMatch(zero -> areEqual(read, zero)));
    }

    /** Removes the NULL fields of all objects in a value. */
    static Value withoutNulls(Value value) {
        if (value instanceof Value.Array(List<Value> elements)) {
            return new Value.Array(
                    elements.stream().map(CopyValues::withoutNulls).toList());
        }
        if (!(value instanceof Value.Struct fields)) {
            return value;
        }
        Value.Struct.Builder present = Value.Struct.builder(fields.size());
        for (int i = 0; i < fields.size(); i++) {
            if (!isAbsent(fields.value(i))) {
                present.put(fields.name(i), withoutNulls(fields.value(i)));
            }
        }
        return present.build();
    }

    static Value.Struct fieldsOf(Value value) {
        return value instanceof Value.Struct fields ? fields : Value.Struct.EMPTY;
    }

    static List<Value> elementsOf(Value value) {
        return value instanceof Value.Array(List<Value> elements) ? elements : List.of();
    }

    static SortedSet<String> namesOf(Value.Struct... objects) {
        SortedSet<String> names = new TreeSet<>(ValueOrder.KEYS);
        for (Value.Struct object : objects) {
            for (int i = 0; i < object.size(); i++) {
                names.add(object.name(i));
            }
        }
        return names;
    }
}
