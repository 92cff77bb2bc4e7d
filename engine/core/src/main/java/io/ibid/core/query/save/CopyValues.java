package io.ibid.core.query.save;

import io.ibid.core.query.function.Comparison;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Compares values that have passed through an app's classes, which tell neither NULL from absent nor 10 from 10.0. */
public final class CopyValues {
    private static final List<Value> ZEROS =
            List.of(Value.of(0), Value.FALSE, Value.of(""), Value.Array.EMPTY, Value.Struct.EMPTY);

    private CopyValues() {}

    public static boolean isAbsent(Value value) {
        return value instanceof Value.Missing || value instanceof Value.Null;
    }

    static boolean areEqual(Value one, Value other) {
        return (isAbsent(one) && isAbsent(other))
                || ValueOrder.compare(one, other) == 0
                || ValueOrder.compare(withoutNulls(one), withoutNulls(other)) == 0;
    }

    /**
     * Whether the stored value can be the one that was read. Many classes read an absent field as a zero, and spell a
     * date in their own way.
     */
    static boolean isStillStored(Value read, Value stored) {
        Value before = withoutZeros(read);
        return isAbsent(stored) ? isZero(before) : areEqualButForSpelling(before, withoutZeros(stored));
    }

    private static boolean areEqualButForSpelling(Value one, Value other) {
        if (one instanceof Value.Struct first && other instanceof Value.Struct second) {
            return namesOf(first, second).stream()
                    .allMatch(name -> areEqualButForSpelling(first.get(name), second.get(name)));
        }
        if (one instanceof Value.Array(List<Value> first) && other instanceof Value.Array(List<Value> second)) {
            return first.size() == second.size()
                    && IntStream.range(0, first.size())
                            .allMatch(i -> areEqualButForSpelling(first.get(i), second.get(i)));
        }
        return areEqual(one, other) || Comparison.areSameDate(one, other);
    }

    private static boolean isZero(Value value) {
        return isAbsent(value) || ZEROS.stream().anyMatch(zero -> ValueOrder.compare(value, zero) == 0);
    }

    /** Removes the NULL fields of all objects in a value. */
    public static Value withoutNulls(Value value) {
        return without(value, CopyValues::isAbsent);
    }

    static Value withoutZeros(Value value) {
        return without(value, CopyValues::isZero);
    }

    /** Removes the selected fields of all objects in a value. */
    private static Value without(Value value, Predicate<Value> isRemoved) {
        if (value instanceof Value.Array(List<Value> elements)) {
            return new Value.Array(elements.stream()
                    .map(element -> without(element, isRemoved))
                    .toList());
        }
        if (!(value instanceof Value.Struct fields)) {
            return value;
        }
        Value.Struct.Builder kept = Value.Struct.builder(fields.size());
        for (int i = 0; i < fields.size(); i++) {
            Value field = without(fields.value(i), isRemoved);
            if (!isRemoved.test(field)) {
                kept.put(fields.name(i), field);
            }
        }
        return kept.build();
    }

    static boolean hasId(Value element) {
        return fieldsOf(element).get(FieldShape.ID) instanceof Value.Text;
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
