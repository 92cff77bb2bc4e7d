package io.ibid.core.store.record;

import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.FieldWriter;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.list.ListDifference;
import io.ibid.core.list.ListIntent;
import io.ibid.core.list.ListOrigin;
import io.ibid.core.list.ListPosition;
import io.ibid.core.list.StoredList;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeFilter;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.query.schema.UnseenValues;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the difference between a stored list and an assigned array. It leaves alone what the statement does not see:
 * malformed entries, and elements and fields that are undeclared or have another type. Used once.
 */
final class ListWriter {

    private final Typing typing;
    private final @Nullable ClosedEntries closed;
    private final ShapeReader reader;
    private final ListIntent intent;
    private final Consumer<String> discards;

    /** Null only compares. */
    private final @Nullable FieldWriter out;

    private boolean differs;

    ListWriter(TypedFields fields, ListIntent intent, @Nullable FieldWriter out) {
        this.typing = fields.typing();
        this.reader = new ShapeReader(ShapeFilter.silent(), typing.strict());
        this.closed = fields.closed();
        this.discards = fields.discards();
        this.intent = intent;
        this.out = out;
    }

    /**
     * Assigns a value to a declared list, and returns whether the list differs from it.
     *
     * @param document null if there is no visible document yet
     */
    boolean assign(Path path, Value value, @Nullable Record document) {
        DocumentRow row = document == null ? null : (DocumentRow) document.row(typing);
        View map = row == null ? null : asMap(row.view.at(path));
        boolean isSeen =
                row == null || path.depth() == 1 || intent.appends() || !(row.field(path) instanceof Value.Missing);
        list(path, Objects.requireNonNull(typing.shapeAt(path)), value, map, intent.appends(), isSeen);
        return differs;
    }

    /** @param isSeen false if the list lies in an object that is hidden as a whole */
    private void list(Path path, FieldShape shape, Value value, @Nullable View map, boolean appends, boolean isSeen) {
        if (!(value instanceof Value.Array(List<Value> elements))) {
            throw TypedFields.expected(value, "an array, because " + path + " is a LIST");
        }
        StoredList stored = map == null
                ? StoredList.EMPTY
                : appends
                        ? StoredList.forAppending(
                                map,
                                elements,
                                last -> !(reader.element(last, shape.element()) instanceof Value.Missing))
                        : StoredList.of(map);
        List<ListDifference.Shown> shown = new ArrayList<>(stored.elements().size());
        Map<String, View> hidden = new TreeMap<>();
        for (StoredList.Element element : stored.elements()) {
            Value seen = reader.element(element.value(), shape.element());
            if (seen instanceof Value.Missing) {
                hidden.put(element.key(), element.value());
            } else {
                shown.add(new ListDifference.Shown(element, seen));
            }
        }
        List<Value> after = new ArrayList<>();
        if (appends) {
            shown.forEach(element -> after.add(element.value()));
        }
        after.addAll(elements);
        ListDifference difference = ListDifference.of(
                path,
                shown,
                key -> map != null
                        && map.field(key) != null
                        && !stored.remains().contains(key),
                after,
                intent,
                origin(map));
        List<ListDifference.ElementWrite> writes = difference.writes();
        Set<String> removals = new LinkedHashSet<>(difference.removals());
        if (!removals.isEmpty()) {
            requireCertainRemovals(path, shown, removals, writes, isSeen);
            discards.accept(TypedFields.REMOVED_ELEMENTS + path);
        }
        writes.stream().filter(write -> write.before() == null).forEach(write -> requireId(path, shape, write.value()));
        if (out instanceof Edit edit) {
            stored.remains().forEach(key -> edit.unset(openEntry(path, key), null));
        }
        removals.forEach(key -> unset(openEntry(path, key), null));
        for (ListDifference.ElementWrite write : writes) {
            element(openEntry(path, write.key()), shape.element(), write, hidden.get(write.key()), isSeen);
        }
        // Without a marker, the list would vanish with its last entry. A map that was copied or imported has none.
        if (map == null) {
            write(path, FieldType.MAP, Value.Struct.EMPTY);
        } else if (out instanceof Edit edit && (differs || !stored.remains().isEmpty())) {
            edit.keepMap(path);
        }
    }

    /** An object without an id is matched by its value, so two concurrent edits would leave two elements. */
    private static void requireId(Path list, FieldShape shape, Value added) {
        FieldShape element = shape.element();
        FieldShape id = element == null ? null : element.child(FieldShape.ID);
        boolean mayHaveId = id == null || id.kind().accepts(Value.of(""));
        if (mayHaveId
                && added instanceof Value.Struct object
                && !(object.get(FieldShape.ID) instanceof Value.Text)
                && !AttachmentToken.is(object)) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    "An object in the LIST " + list
                            + " needs a string _id, by which its edits merge. Give it one, such as a UUID, or declare the field as ARRAY");
        }
    }

    private void requireCertainRemovals(
            Path path,
            List<ListDifference.Shown> shown,
            Set<String> removals,
            List<ListDifference.ElementWrite> writes,
            boolean isSeen) {
        List<UnseenValues.FormerElement> former = new ArrayList<>(shown.size());
        for (ListDifference.Shown element : shown) {
            former.add(new UnseenValues.FormerElement(
                    element.stored().value()::toValue,
                    isSeen ? element.value() : Value.MISSING,
                    !removals.contains(element.stored().key())));
        }
        List<Value> added = writes.stream()
                .filter(write -> write.before() == null)
                .map(ListDifference.ElementWrite::value)
                .toList();
        UnseenValues.requireCertainRemovals(path.toString(), former, added);
    }

    /** Prepares an entry for writing, and returns its path. */
    private Path openEntry(Path list, String key) {
        if (closed != null) {
            closed.open(list, key);
        }
        return list.child(key);
    }

    private ListOrigin origin(@Nullable View map) {
        if (!(out instanceof Edit edit)) {
            return new ListOrigin.Initial();
        }
        byte[] dot = new ByteWriter()
                .fixed64(edit.dot().hlc())
                .bytes(edit.dot().actor().bytes())
                .toByteArray();
        return new ListOrigin.Event(dot, map == null ? 0 : map.size());
    }

    /** @param hidden the value of an element with this key that does not fit the declaration */
    private void element(
            Path entry,
            @Nullable FieldShape declared,
            ListDifference.ElementWrite write,
            @Nullable View hidden,
            boolean isSeen) {
        ListDifference.Shown before = write.before();
        if (before == null) {
            unset(hidden == null ? entry : entry.child(StoredList.MOVED), null);
        }
        ListPosition position = write.position();
        if (position != null) {
            write(
                    entry.child(before == null ? StoredList.AT : StoredList.MOVED),
                    FieldType.REGISTER,
                    position.toValue());
        }
        // The fields of an element merge in every mode.
        FieldShape shape = declared == null && write.value() instanceof Value.Struct
                ? FieldShape.of(AttachmentToken.is(write.value()) ? ShapeKind.ATTACHMENT : ShapeKind.MAP)
                : declared;
        value(
                entry.child(StoredList.VALUE),
                shape,
                write.value(),
                before == null || !isSeen ? Value.MISSING : before.value(),
                before == null ? hidden : before.stored().value());
    }

    /**
     * Makes a field show the given value. Numbers that are equal count as unchanged, since JavaScript cannot tell 10.0
     * from 10.
     *
     * @param seen what the statement sees of {@code stored}
     */
    private void value(Path path, @Nullable FieldShape shape, Value given, Value seen, @Nullable View stored) {
        boolean isHidden = stored != null && seen instanceof Value.Missing;
        if (ValueOrder.compare(given, seen) == 0 || (isHidden && given instanceof Value.Null)) {
            return;
        }
        FieldType type = shape == null || given instanceof Value.Null
                ? TypedFields.inferredType(given, typing)
                : shape.kind().storedAs();
        boolean isRemoved = given instanceof Value.Missing;
        // A value of another type must go too, or it would return when the new one is removed.
        // A plain number stays, because the counter starts from it.
        if (stored != null
                && !(seen instanceof Value.Missing)
                && (isRemoved || (stored.fieldType() != type && type.asCount(seen) == null))) {
            boolean seesAllTypes = shape == null ? !typing.strict() : shape.readsMaps();
            unset(path, seesAllTypes ? null : stored.fieldType());
            if (stored.fieldType() == FieldType.MAP
                    && seen instanceof Value.Array list
                    && !list.elements().isEmpty()) {
                discards.accept(TypedFields.REMOVED_ELEMENTS + path);
            }
        }
        if (isRemoved) {
            return;
        }
        if (type == FieldType.MAP && shape != null && shape.kind() == ShapeKind.LIST) {
            list(path, shape, given, asMap(stored), false, !isHidden);
        } else if (type == FieldType.MAP && given instanceof Value.Struct fields) {
            View map = asMap(stored);
            fields(
                    path,
                    shape,
                    fields,
                    map != null && seen instanceof Value.Struct old ? old : Value.Struct.EMPTY,
                    map);
        } else {
            write(
                    path,
                    type,
                    stored != null && type == FieldType.REGISTER && stored.fieldType() == type
                            ? new HiddenParts(typing).ofRegister(path.toString(), given, stored.toValue(), seen, shape)
                            : given);
        }
    }

    private void fields(
            Path path, @Nullable FieldShape shape, Value.Struct given, Value.Struct seen, @Nullable View map) {
        boolean hasRemoval = false;
        for (int i = 0; i < seen.size(); i++) {
            if (given.indexOf(seen.name(i)) < 0) {
                field(path, shape, seen.name(i), Value.MISSING, seen.value(i), map);
                hasRemoval = true;
            }
        }
        for (int i = 0; i < given.size(); i++) {
            String name = given.name(i);
            field(path, shape, name, given.value(i), seen.get(name), map);
        }
        // Another peer may remove the other fields. If a REQUIRED map vanished with them, its element would be hidden.
        boolean mayVanish = hasRemoval && shape != null && shape.required() && given.indexOf(FieldShape.ID) < 0;
        if (given.isEmpty() || mayVanish) {
            write(path, FieldType.MAP, Value.Struct.EMPTY);
        }
    }

    private void field(
            Path parent, @Nullable FieldShape shape, String name, Value given, Value seen, @Nullable View map) {
        FieldShape declared = shape == null ? null : shape.child(name);
        View stored = map == null ? null : map.field(name);
        boolean isDeclared = declared != null;
        if (declared == null && stored != null) {
            declared = storedShape(stored, seen, given);
        }
        boolean isCounter = declared != null && declared.kind() == ShapeKind.COUNTER;
        if (isCounter
                && map != null
                && Arithmetic.isNumber(given)
                && ValueOrder.compare(given, seen) != 0
                && out instanceof Edit edit) {
            // No path leads into a list, so this is how concurrent additions to an element's counter all count.
            long count = stored != null
                            && FieldType.COUNTER.asCount(stored.toValue()) instanceof Value.Int(long number)
                            && stored.fieldType() != FieldType.PN_COUNTER
                    ? number
                    : 0;
            if (seen instanceof Value.Null) {
                unset(parent.child(name), FieldType.REGISTER);
            }
            Value amount = Value.of(TypedFields.integer(given) - count);
            new CounterWriter(edit, typing).increment(parent.child(name), FieldType.COUNTER, amount, isDeclared);
            differs = true;
        } else {
            value(parent.child(name), declared, given, seen, stored);
        }
    }

    /** Returns a declaration that keeps the stored type, unless the given value is of another kind than the seen one. */
    private static @Nullable FieldShape storedShape(View stored, Value seen, Value given) {
        if (given instanceof Value.Array && stored.fieldType() == FieldType.MAP && StoredList.resembles(seen)) {
            return FieldShape.of(ShapeKind.LIST);
        }
        boolean isSameKind = (Arithmetic.isNumber(seen) && Arithmetic.isNumber(given))
                || (seen instanceof Value.Struct
                        && given instanceof Value.Struct
                        && AttachmentToken.is(seen) == AttachmentToken.is(given));
        return isSameKind ? FieldShape.of(ShapeKind.of(stored.fieldType())) : null;
    }

    private void write(Path path, FieldType type, Value value) {
        if (QueryThreshold.VALUE_NESTING_LEVELS.isExceededBy(path.depth() + Nesting.depth(value))) {
            throw new IbidException(
                    ErrorCode.QUERY_INVALID,
                    "a document cannot be nested deeper than " + QueryThreshold.VALUE_NESTING_LEVELS.value()
                            + " levels, of which a LIST takes two");
        }
        differs = true;
        if (out != null) {
            new TypedFields(Typing.FLEXIBLE).assign(out, path, type, value);
        }
    }

    private void unset(Path path, @Nullable FieldType type) {
        differs = true;
        if (out instanceof Edit edit) {
            edit.unset(path, type);
        }
    }

    private static @Nullable View asMap(@Nullable View stored) {
        return stored != null && stored.fieldType() == FieldType.MAP ? stored : null;
    }
}
