package io.ibid.core.query.schema;

import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes what a statement sees of a value under its declaration. A value of another type is MISSING, and so is an
 * object without one of its REQUIRED fields. An array omits such elements. Undeclared fields are omitted without a
 * report, and CHECK is ignored. Confined to one thread.
 */
public final class ShapeFilter {
    private static final String ABSENT = "is REQUIRED, but has no value";

    private final Consumer<Misfit> misfits;

    /** The names and array indexes that lead to the value being filtered. */
    private final List<Object> steps = new ArrayList<>();

    public ShapeFilter(Consumer<Misfit> misfits) {
        this.misfits = misfits;
    }

    /** Returns a filter that reports nothing. */
    public static ShapeFilter silent() {
        return new ShapeFilter(misfit -> {});
    }

    /** Returns why queries leave a document out, or null if they show it. */
    public static @Nullable Misfit violation(FieldShape shape, Value.Struct document) {
        for (Map.Entry<String, FieldShape> field : shape.fields().entrySet()) {
            Misfit misfit = field.getValue().required()
                    ? violation(field.getKey(), field.getValue(), document.get(field.getKey()))
                    : null;
            if (misfit != null) {
                return misfit;
            }
        }
        return null;
    }

    /**
     * Returns why a REQUIRED top-level field makes queries leave its document out, or null. An id must fit exactly,
     * because without one of its parts it would name another document.
     */
    public static @Nullable Misfit violation(String name, FieldShape shape, Value value) {
        if (value instanceof Value.Text && shape.kind() == ShapeKind.STRING) {
            return null; // the usual id
        }
        List<Misfit> found = new ArrayList<>(0);
        ShapeFilter filter = new ShapeFilter(found::add);
        Value seen = filter.under(name, () -> filter.value(shape, value));
        boolean isId = name.equals(FieldShape.ID);
        if (isId ? seen.equals(value) : !(seen instanceof Value.Missing)) {
            return null;
        }
        return found.isEmpty() ? new Misfit(name, isId ? "has an undeclared part" : ABSENT) : found.getLast();
    }

    /** Filters the fields of a document, even if it has a {@link #violation}. The id stays as it is. */
    public Value.Struct document(FieldShape shape, Value.Struct document) {
        return fields(shape, document, true);
    }

    /** Returns the visible part of a value, or MISSING. A LIST must be given as an array. */
    public Value value(FieldShape shape, Value value) {
        if (value instanceof Value.Missing || (value instanceof Value.Null && !shape.required())) {
            return value;
        }
        if (value instanceof Value.Null || !shape.kind().accepts(value)) {
            return reject(shape, describe(value));
        }
        FieldShape element = shape.element();
        if (element != null && value instanceof Value.Array(List<Value> elements)) {
            return array(elements.size(), i -> value(element, elements.get(i)));
        }
        return shape.isObject() && value instanceof Value.Struct object
                ? complete(shape, fields(shape, object, false))
                : value;
    }

    private Value.Struct fields(FieldShape shape, Value.Struct object, boolean isDocument) {
        Value.Struct.Builder seen = Value.Struct.builder(object.size());
        for (int i = 0; i < object.size(); i++) {
            String name = object.name(i);
            Value value = object.value(i);
            FieldShape field = shape.child(name);
            if ((isDocument && name.equals(FieldShape.ID)) || (field == null && !shape.closed())) {
                seen.put(name, value);
            } else if (field != null) {
                seen.put(name, under(name, () -> value(field, value)));
            }
        }
        return seen.build();
    }

    /** Builds an array of the filtered elements that are not MISSING. */
    public Value.Array array(int size, IntFunction<Value> filtered) {
        List<Value> seen = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            steps.add(i);
            Value element = filtered.apply(i);
            steps.removeLast();
            if (!(element instanceof Value.Missing)) {
                seen.add(element);
            }
        }
        return new Value.Array(seen);
    }

    /** Filters a field, so that the paths of its misfits continue with its name. */
    public Value under(String name, Supplier<Value> filtered) {
        steps.add(name);
        Value seen = filtered.get();
        steps.removeLast();
        return seen;
    }

    /** Returns a filtered object, or MISSING if it lacks a REQUIRED field. */
    public Value complete(FieldShape shape, Value.Struct seen) {
        for (Map.Entry<String, FieldShape> field : shape.fields().entrySet()) {
            if (field.getValue().required() && seen.get(field.getKey()) instanceof Value.Missing) {
                return report("lacks the REQUIRED field " + field.getKey());
            }
        }
        return seen;
    }

    /**
     * Reports a value of another type, and returns MISSING.
     *
     * @param found what the value is, such as "a string"
     */
    private Value reject(FieldShape shape, String found) {
        ShapeKind kind = shape.kind();
        return report("is declared as " + (kind == ShapeKind.OBJECT ? "an object" : kind) + ", but holds " + found);
    }

    /** Reports a value of another CRDT type, and returns MISSING. */
    public Value rejectCrdtType(FieldShape shape, Value value, FieldType stored) {
        misfits.accept(Misfit.ofCrdtType(path(), value, stored, shape.kind()).withConsequence(Misfit.IS_MISSING));
        return Value.MISSING;
    }

    private Value report(String reason) {
        misfits.accept(new Misfit(path(), reason));
        return Value.MISSING;
    }

    private String path() {
        StringBuilder path = new StringBuilder();
        for (Object step : steps) {
            path.append(step instanceof Integer ? "[" + step + "]" : path.length() == 0 ? step : "." + step);
        }
        return path.toString();
    }

    static String describe(Value value) {
        return switch (value) {
            case Value.Text text -> "a string";
            case Value.Int number -> "an integer";
            case Value.Float number -> "a float";
            case Value.Bool truth -> "a boolean";
            case Value.Binary bytes -> "binary data";
            case Value.Array array -> "an array";
            case Value.Struct object -> "an object";
            default -> "NULL";
        };
    }
}
