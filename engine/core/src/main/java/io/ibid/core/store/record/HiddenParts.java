package io.ibid.core.store.record;

import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeFilter;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.query.schema.ShapePattern;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what a schema hides inside a register, which is written as a whole. Otherwise saving a document that was read
 * would remove the fields that a newer app has added. Stateless.
 */
public final class HiddenParts {
    private HiddenParts() {}

    /** Returns the document of an upsert, with the hidden parts of the registers that it replaces. */
    public static Value.Struct keep(Value.Struct given, Record stored, Typing typing) {
        ShapePattern pattern = typing.pattern();
        return pattern == null
                ? given
                : (Value.Struct)
                        stored.guarded(() -> inField(given, VariantChoice.apply(stored, typing), pattern, true));
    }

    /** Adds the hidden parts to the values that an UPDATE sets. */
    public static void keep(List<Modification> modifications, Record stored, Typing typing) {
        for (int i = 0; typing.shape() != null && i < modifications.size(); i++) {
            if (modifications.get(i) instanceof Modification.Set set
                    && (set.value() instanceof Value.Struct || set.value() instanceof Value.Array)) {
                modifications.set(i, set.withValue(stored.guarded(() -> inSet(set, stored, typing))));
            }
        }
    }

    private static Value inSet(Modification.Set set, Record stored, Typing typing) {
        ShapePattern pattern = typing.pattern();
        for (int i = 0; pattern != null && i < set.path().depth(); i++) {
            pattern = pattern.child(set.path().key(i));
        }
        return inField(set.value(), VariantChoice.apply(stored, typing).at(set.path()), pattern, set.isArgument());
    }

    /** @param isSaved whether the app supplies the value, so that an unchanged register also keeps its misfits */
    private static Value inField(Value given, @Nullable View stored, @Nullable ShapePattern pattern, boolean isSaved) {
        if (stored == null
                || pattern == null
                || stored.fieldType() != pattern.shape().kind().storedAs()
                || pattern.matches(stored)) {
            return given;
        }
        FieldShape shape = pattern.shape();
        if (shape.kind() == ShapeKind.MAP && given instanceof Value.Struct fields) {
            Value.Struct.Builder kept = Value.Struct.builder(fields.size());
            for (int i = 0; i < fields.size(); i++) {
                String name = fields.name(i);
                kept.put(name, inField(fields.value(i), stored.field(name), pattern.child(name), isSaved));
            }
            return kept.build();
        }
        if (stored.fieldType() != FieldType.REGISTER) {
            return given;
        }
        Value old = stored.toValue();
        return isSaved && given.equals(ShapeFilter.silent().value(shape, old))
                ? old
                : withUndeclared(given, old, shape);
    }

    static Value withUndeclared(Value given, Value stored, @Nullable FieldShape shape) {
        if (shape == null) {
            return given;
        }
        FieldShape element = shape.element();
        if (element != null
                && given instanceof Value.Array(List<Value> now)
                && stored instanceof Value.Array(List<Value> old)) {
            return withUndeclared(now, old, element);
        }
        if (!(given instanceof Value.Struct fields) || !(stored instanceof Value.Struct old)) {
            return given;
        }
        Value.Struct.Builder kept = Value.Struct.builder(old.size());
        for (int i = 0; i < old.size(); i++) {
            if (shape.closed() && shape.child(old.name(i)) == null) {
                kept.put(old.name(i), old.value(i));
            }
        }
        for (int i = 0; i < fields.size(); i++) {
            String name = fields.name(i);
            kept.put(name, withUndeclared(fields.value(i), old.get(name), shape.child(name)));
        }
        return kept.build();
    }

    /** Recognizes an array's element wherever it stands now, if it is unchanged or no other one had its {@code _id}. */
    private static Value withUndeclared(List<Value> given, List<Value> stored, FieldShape shape) {
        Map<Value, List<Value>> bySeen = new TreeMap<>(ValueOrder::compare);
        Map<Value, Value> byId = new TreeMap<>(ValueOrder::compare);
        for (int i = stored.size() - 1; i >= 0; i--) {
            Value id = idOf(stored.get(i));
            if (!(id instanceof Value.Missing || id instanceof Value.Null)) {
                byId.put(id, byId.containsKey(id) ? Value.MISSING : stored.get(i));
            }
            bySeen.computeIfAbsent(ShapeFilter.silent().value(shape, stored.get(i)), seen -> new ArrayList<>())
                    .add(stored.get(i));
        }
        List<Value> kept = new ArrayList<>(given.size());
        for (Value element : given) {
            List<Value> equal = bySeen.get(element);
            Value old = equal == null || equal.isEmpty() ? byId.get(idOf(element)) : equal.removeLast();
            kept.add(old == null ? element : withUndeclared(element, old, shape));
        }
        return new Value.Array(kept);
    }

    private static Value idOf(Value element) {
        return element instanceof Value.Struct fields ? fields.get(FieldShape.ID) : Value.MISSING;
    }
}
