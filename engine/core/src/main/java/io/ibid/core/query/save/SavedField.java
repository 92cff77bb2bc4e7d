package io.ibid.core.query.save;

import io.ibid.core.list.StoredList;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.schema.AttachmentTokenShape;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A field of the stored document, or an element of one of its lists.
 *
 * @param path leads through the entries of the maps that store lists
 * @param pathInCopy names an element by its id
 * @param name the path for messages, such as {@code lines["a"].dish}
 * @param shape null if no schema or typed definition declares the field
 * @param stored the value that the statement sees
 * @param isEntry whether the field is a value of a {@code MAP OF}
 * @param isInAddedElement whether the field belongs to an element that only the edited copy has
 */
record SavedField(
        Row row,
        Typing typing,
        Path path,
        Path pathInCopy,
        String name,
        @Nullable FieldShape shape,
        Value stored,
        boolean isEntry,
        boolean isInAddedElement) {

    static SavedField root(Row row, Typing typing) {
        return new SavedField(row, typing, Path.ROOT, Path.ROOT, "", typing.shape(), row.document(), false, false);
    }

    SavedField child(String key) {
        return new SavedField(
                row,
                typing,
                path.child(key),
                pathInCopy.child(key),
                name.isEmpty() ? key : name + "." + key,
                shape == null ? null : shape.child(key),
                CopyValues.fieldsOf(stored).get(key),
                shape != null && shape.element() != null,
                isInAddedElement);
    }

    SavedField element(String id, Value value, boolean isAdded) {
        FieldShape element = shape == null ? null : shape.element();
        return new SavedField(
                row,
                typing,
                path.child(id).child(StoredList.VALUE),
                pathInCopy.child(id),
                name + "[" + Json.write(Value.of(id)) + "]",
                element == null ? FieldShape.of(ShapeKind.MAP) : element,
                value,
                false,
                isAdded);
    }

    /** Whether the keys of this map are data, unlike the fields of a declared object or of an element. */
    boolean hasArbitraryKeys() {
        return (shape == null || shape.fields().isEmpty()) && !CopyValues.hasId(stored);
    }

    /** Whether a part of this map would make no sense: it has REQUIRED fields, or is a declared object in a MAP OF. */
    boolean isIndivisible() {
        return shape != null && shape.fields().values().stream().anyMatch(field -> isEntry || field.required());
    }

    /** Whether the test holds for the name of each REQUIRED field of this map. */
    boolean allRequired(Predicate<String> test) {
        return shape == null
                || shape.fields().entrySet().stream()
                        .allMatch(field -> !field.getValue().required() || test.test(field.getKey()));
    }

    boolean isDeclared() {
        return shape != null || typing.typeAt(path) != null;
    }

    /** Returns the type of the value that the statement sees, or null if that is absent. */
    @Nullable
    FieldType storedType() {
        return CopyValues.isAbsent(stored) ? null : row.typeAt(path);
    }

    /** Returns the declared kind, or else the stored one, or else the kind that this value would be written as. */
    ShapeKind kind(Value written) {
        if (shape != null) {
            return shape.kind();
        }
        FieldType type = isDeclared() ? typing.typeAt(path) : storedType();
        if (type != null) {
            return ShapeKind.of(type);
        }
        boolean isObject = written instanceof Value.Struct && !AttachmentTokenShape.matches(written);
        return isObject ? ShapeKind.of(typing.objects()) : ShapeKind.REGISTER;
    }

    /** Whether a copy has as an array what this statement, for lack of a declaration, sees as the map of a list. */
    boolean isUndeclaredList(Value read) {
        return read instanceof Value.Array
                && !isDeclared()
                && storedType() == FieldType.MAP
                && stored instanceof Value.Struct map
                && (StoredList.resembles(map) || StoredList.of(map).remains().size() == map.size());
    }

    /** Whether the map or the list has keys or elements that the statement does not see. */
    boolean hasHiddenEntries() {
        return hasMoreEntries(row.withTyping(Typing.ofMapAt(path)).field(path), stored);
    }

    private static boolean hasMoreEntries(Value all, Value seen) {
        if (!(all instanceof Value.Struct map) || seen instanceof Value.Missing) {
            return seen instanceof Value.Missing;
        }
        if (seen instanceof Value.Array list) {
            return StoredList.of(map).elements().size() > list.elements().size();
        }
        return CopyValues.namesOf(map).stream()
                .anyMatch(key ->
                        hasMoreEntries(map.get(key), CopyValues.fieldsOf(seen).get(key)));
    }
}
