package io.ibid.cli.schema;

import io.ibid.core.list.StoredList;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;
import io.ibid.transfer.file.TypedDocument;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A value of a document that was read without a schema, with its CRDT type.
 *
 * @param type REGISTER for every value within a register or an id
 * @param hiddenTypes the document's types that its values do not show, by path
 */
record StoredValue(Value value, FieldType type, List<Value> path, Map<List<Value>, FieldType> hiddenTypes) {
    static StoredValue of(TypedDocument document) {
        Map<List<Value>, FieldType> hidden = new HashMap<>();
        for (TypedDocument.TypedPath typed : document.types()) {
            if (typed.type() != TypedDocument.Type.BINARY) {
                hidden.put(typed.path(), FieldType.valueOf(typed.type().name()));
            }
        }
        hidden.put(List.of(Value.of(FieldShape.ID)), FieldType.REGISTER);
        return new StoredValue(document.fields(), FieldType.MAP, List.of(), hidden);
    }

    boolean isNull() {
        return value instanceof Value.Null;
    }

    /** Returns the narrowest kind that the value has. A map counts as a LIST if it has a list's element. */
    ShapeKind kind() {
        return switch (type) {
            case COUNTER -> ShapeKind.COUNTER;
            case PN_COUNTER -> ShapeKind.PN_COUNTER;
            case ATTACHMENT -> ShapeKind.ATTACHMENT;
            case MAP -> list().elements().isEmpty() ? ShapeKind.MAP : ShapeKind.LIST;
            case REGISTER ->
                switch (value) {
                    case Value.Text text -> ShapeKind.STRING;
                    case Value.Int integer -> ShapeKind.INTEGER;
                    case Value.Float number -> ShapeKind.NUMBER;
                    case Value.Bool flag -> ShapeKind.BOOLEAN;
                    case Value.Binary bytes -> ShapeKind.BINARY;
                    case Value.Array array -> ShapeKind.ARRAY;
                    case Value.Struct object -> ShapeKind.OBJECT;
                    default -> ShapeKind.REGISTER;
                };
        };
    }

    /** Returns the fields of an object, beginning with {@code _id}. */
    Map<String, StoredValue> fields() {
        Value.Struct object = (Value.Struct) value;
        Map<String, StoredValue> fields = new LinkedHashMap<>();
        if (object.indexOf(FieldShape.ID) >= 0) {
            fields.put(FieldShape.ID, field(FieldShape.ID));
        }
        for (int i = 0; i < object.size(); i++) {
            fields.computeIfAbsent(object.name(i), this::field);
        }
        return fields;
    }

    /** Returns the elements of an array, or those of a map that is read as a list. */
    List<StoredValue> elements() {
        if (value instanceof Value.Array array) {
            return array.elements().stream().map(this::part).toList();
        }
        return list().elements().stream()
                .map(element -> field(element.key()).field(StoredList.VALUE))
                .toList();
    }

    /** Returns the keys of a map whose entries a list neither shows nor removes. */
    Set<String> malformedKeys() {
        StoredList list = list();
        Set<String> keys = fields().keySet();
        list.elements().forEach(element -> keys.remove(element.key()));
        list.remains().forEach(keys::remove);
        return keys;
    }

    private StoredList list() {
        return StoredList.of((Value.Struct) value);
    }

    private StoredValue field(String name) {
        Value field = ((Value.Struct) value).get(name);
        if (type != FieldType.MAP) {
            return part(field);
        }
        List<Value> place = new ArrayList<>(path);
        place.add(Value.of(name));
        FieldType shown = field instanceof Value.Struct ? FieldType.MAP : FieldType.REGISTER;
        return new StoredValue(field, hiddenTypes.getOrDefault(place, shown), place, hiddenTypes);
    }

    private StoredValue part(Value part) {
        return new StoredValue(part, FieldType.REGISTER, path, hiddenTypes);
    }
}
