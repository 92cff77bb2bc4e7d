package io.ibid.core.store.record;

import static io.ibid.core.query.save.CopyValues.withoutNulls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeFilter;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.query.schema.UnseenValues;
import io.ibid.core.query.schema.UnseenValues.FormerElement;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import io.ibid.core.value.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what a declaration hides inside a register, which is written as a whole. A field is recognized by its name, and
 * an element by its unique {@code _id} or by being unchanged. If that does not suffice, the write fails. So does a
 * change of an object that is a register, because its fields must agree. Immutable.
 */
public record HiddenParts(Typing typing) {
    private static final int NONE = -1;

    /** Returns an assigned value with the hidden parts of the registers that it replaces. The root stands for an upsert. */
    public Value keep(Path path, Value given, Row stored) {
        if (stored instanceof ShapedRow row && isContainer(given) && !typing.isList(path) && row.filters()) {
            return row.record.guarded(() -> inField(path, given, row));
        }
        return given;
    }

    /**
     * Fails if an upsert of an unreadable document assigns a value whose stored form may have hidden parts. It does so
     * whatever is stored, because the failure would otherwise reveal those parts.
     */
    public void requireNonePossible(Value.Struct document) {
        FieldShape shape = typing.shape();
        if (shape != null) {
            requireNonePossible(Path.ROOT, document.with(FieldShape.ID, Value.MISSING), shape);
        }
    }

    private static void requireNonePossible(Path map, Value.Struct fields, FieldShape shape) {
        for (int i = 0; i < fields.size(); i++) {
            FieldShape field = shape.child(fields.name(i));
            if (field == null || !isContainer(fields.value(i))) {
                continue;
            }
            Path path = map.child(fields.name(i));
            if (field.kind() == ShapeKind.MAP && fields.value(i) instanceof Value.Struct inner) {
                requireNonePossible(path, inner, field);
            } else if (mayHideParts(path, field)) {
                throw new IbidException(
                        ErrorCode.PERMISSION_DENIED,
                        "Cannot replace " + path + " in a document that the credential may not read, because that could"
                                + " drop values which the schema hides; let the credential read it, or use DO NOTHING");
            }
        }
    }

    /** The hidden elements of a top-level array of scalars always stay. A nested array may be hidden with its object. */
    private static boolean mayHideParts(Path path, FieldShape field) {
        FieldShape element = field.element();
        return switch (field.kind()) {
            case LIST, OBJECT -> true;
            case ARRAY -> path.depth() > 1 || (element != null && (element.isObject() || element.element() != null));
            default -> false;
        };
    }

    private Value inField(Path path, Value given, ShapedRow row) {
        View stored = isContainer(given) || given instanceof Value.Null ? row.view.at(path) : null;
        if (stored == null) {
            return given;
        }
        if (given instanceof Value.Null) {
            // A typed object has NULL for each field that it has read as MISSING.
            return typing.shapeAt(path) != null && row.field(path) instanceof Value.Missing ? Value.MISSING : given;
        }
        FieldShape shape = typing.shapeAt(path);
        if (shape == null || stored.fieldType() != shape.kind().storedAs()) {
            return given;
        }
        if (shape.kind() == ShapeKind.MAP && given instanceof Value.Struct fields) {
            Value.Struct.Builder kept = Value.Struct.builder(fields.size());
            for (int i = 0; i < fields.size(); i++) {
                kept.put(fields.name(i), inField(path.child(fields.name(i)), fields.value(i), row));
            }
            return kept.build();
        }
        return stored.fieldType() == FieldType.REGISTER
                ? ofRegister(path.toString(), given, stored.toValue(), row.field(path), shape)
                : given;
    }

    /**
     * Returns the given value with the hidden parts of the stored one.
     *
     * @param given MISSING for an omitted field
     * @param seen what the statement sees of {@code stored}
     */
    Value ofRegister(String path, Value given, Value stored, Value seen, @Nullable FieldShape shape) {
        Value written = inRegister(path, given, stored, seen, shape);
        if (given instanceof Value.Struct && ValueOrder.compare(withoutNulls(written), withoutNulls(stored)) != 0) {
            UnseenValues.requireNoneInRegister(path, withoutNulls(written), withoutNulls(given));
        }
        return written;
    }

    private Value inRegister(String path, Value given, Value stored, Value seen, @Nullable FieldShape shape) {
        if (seen.equals(stored)) {
            return given;
        }
        if (given.equals(seen) || (given instanceof Value.Null && seen instanceof Value.Missing)) {
            return stored;
        }
        if (given instanceof Value.Array(List<Value> now) && stored instanceof Value.Array(List<Value> old)) {
            return inArray(path, now, old, seen instanceof Value.Array, shape == null ? null : shape.element());
        }
        if (!(given instanceof Value.Struct fields) || !(stored instanceof Value.Struct old)) {
            return given;
        }
        Value.Struct visible = seen instanceof Value.Struct object ? object : Value.Struct.EMPTY;
        Value.Struct.Builder kept = Value.Struct.builder(old.size());
        for (int i = 0; i < old.size(); i++) {
            String name = old.name(i);
            FieldShape field = shape == null ? null : shape.child(name);
            kept.put(name, inRegister(path + "." + name, fields.get(name), old.value(i), visible.get(name), field));
        }
        for (int i = 0; i < fields.size(); i++) {
            if (old.indexOf(fields.name(i)) < 0) {
                kept.put(fields.name(i), fields.value(i));
            }
        }
        return kept.build();
    }

    /** @param isSeen false if the array lies in an object that is hidden as a whole */
    private Value inArray(
            String path, List<Value> given, List<Value> stored, boolean isSeen, @Nullable FieldShape shape) {
        List<Value> filtered = new ArrayList<>(stored.size());
        stored.forEach(
                old -> filtered.add(shape == null ? old : ShapeFilter.silent().value(shape, old)));
        List<Value> added = new ArrayList<>();
        int[] targets = targets(given, stored, filtered, added);
        List<Value> written = new ArrayList<>(given);
        List<FormerElement> former = new ArrayList<>(stored.size());
        // An element that is hidden as a whole follows its nearest surviving predecessor.
        Map<Integer, List<Value>> followers = new TreeMap<>();
        int predecessor = NONE;
        for (int i = 0; i < targets.length; i++) {
            Value old = stored.get(i);
            Value seen = isSeen ? filtered.get(i) : Value.MISSING;
            boolean isMisfit = filtered.get(i) instanceof Value.Missing;
            if (targets[i] != NONE) {
                predecessor = targets[i];
                written.set(targets[i], inRegister(path + "[" + i + "]", given.get(targets[i]), old, seen, shape));
            } else if (isMisfit) {
                followers
                        .computeIfAbsent(predecessor, index -> new ArrayList<>())
                        .add(old);
            }
            former.add(new FormerElement(() -> old, seen, targets[i] != NONE || isMisfit));
        }
        UnseenValues.requireCertainRemovals(path, former, added);
        List<Value> kept = new ArrayList<>(followers.getOrDefault(NONE, List.of()));
        for (int i = 0; i < written.size(); i++) {
            kept.add(written.get(i));
            kept.addAll(followers.getOrDefault(i, List.of()));
        }
        return new Value.Array(kept);
    }

    /** Returns the index of each stored element among the given ones, or {@link #NONE}, and collects the other given ones. */
    private static int[] targets(List<Value> given, List<Value> stored, List<Value> filtered, List<Value> added) {
        Map<Value, ArrayDeque<Integer>> byValue = new TreeMap<>(ValueOrder.TOTAL);
        Map<Value, Integer> byId = new TreeMap<>(ValueOrder.TOTAL);
        for (int i = 0; i < stored.size(); i++) {
            byValue.computeIfAbsent(withoutNulls(filtered.get(i)), seen -> new ArrayDeque<>(1))
                    .add(i);
            Value id = UnseenValues.idOf(stored.get(i));
            byId.put(id, id instanceof Value.Missing || byId.containsKey(id) ? NONE : i);
        }
        int[] targets = new int[stored.size()];
        Arrays.fill(targets, NONE);
        List<Integer> changed = new ArrayList<>();
        for (int i = 0; i < given.size(); i++) {
            ArrayDeque<Integer> equal = byValue.get(withoutNulls(given.get(i)));
            if (equal == null || equal.isEmpty()) {
                changed.add(i);
            } else {
                targets[equal.remove()] = i;
            }
        }
        for (int i : changed) {
            int source = byId.getOrDefault(UnseenValues.idOf(given.get(i)), NONE);
            if (source == NONE || targets[source] != NONE) {
                added.add(given.get(i));
            } else {
                targets[source] = i;
            }
        }
        return targets;
    }

    private static boolean isContainer(Value value) {
        return value instanceof Value.Struct || value instanceof Value.Array;
    }
}
