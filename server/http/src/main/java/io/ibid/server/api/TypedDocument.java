package io.ibid.server.api;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A document with the CRDT types of its fields, which the legacy routes show and respect. */
final class TypedDocument {
    private final Value.Struct value;
    /** The types that cannot be inferred from a field's value; see {@code field_types()}. */
    private final Map<Path, FieldType> hidden = new HashMap<>();

    TypedDocument(ResultRow row) {
        value = row.value();
        Row document = row.document();
        if (document != null && document.fieldTypes() instanceof Value.Array(List<Value> entries)) {
            for (Value entry : entries) {
                if (entry instanceof Value.Struct typed
                        && typed.get("path") instanceof Value.Array(List<Value> names)
                        && typed.get("type") instanceof Value.Text(String type)
                        && !type.equals("BINARY")) {
                    hidden.put(path(names), FieldType.valueOf(type));
                }
            }
        }
    }

    /** Builds a path from names, which must all be strings. */
    static Path path(List<Value> names) {
        return new Path(names.stream().map(name -> ((Value.Text) name).value()).toList());
    }

    /** Returns a field's value, or MISSING if there is no such field. */
    Value get(Path path) {
        Value found = value;
        for (String name : path.keys()) {
            found = found instanceof Value.Struct object ? object.get(name) : Value.MISSING;
        }
        return found;
    }

    /** Returns the type of a field whose parents are maps, or null if there is no such field. */
    @Nullable
    FieldType type(Path path) {
        return switch (get(path)) {
            case Value.Missing absent -> null;
            case Value.Struct object -> hidden.getOrDefault(path, FieldType.MAP);
            default -> hidden.getOrDefault(path, FieldType.REGISTER);
        };
    }

    /** Returns the fields without {@code _id}, each wrapped in its type, as in {@code {"register": {"value": …}}}. */
    Value.Struct withTypes() {
        return withTypes(withoutId(value), Path.ROOT);
    }

    static Value.Struct withoutId(Value.Struct document) {
        return with(document, "_id", Value.MISSING);
    }

    /** Returns a copy with one field set, or removed if the value is MISSING. */
    static Value.Struct with(Value.Struct object, String name, Value value) {
        Value.Struct.Builder copy = Value.Struct.builder(object.size() + 1);
        for (int i = 0; i < object.size(); i++) {
            copy.put(object.name(i), object.value(i));
        }
        return copy.put(name, value).build();
    }

    private Value.Struct withTypes(Value.Struct map, Path at) {
        Value.Struct.Builder fields = Value.Struct.builder(map.size());
        for (int i = 0; i < map.size(); i++) {
            Path path = at.child(map.name(i));
            Value field = map.value(i);
            fields.put(
                    map.name(i),
                    switch (type(path)) {
                        case MAP -> tagged("map", withTypes((Value.Struct) field, path));
                        case COUNTER, PN_COUNTER -> tagged("counter", field);
                        case ATTACHMENT -> tagged("attachment", field);
                        case null, default -> tagged("register", field);
                    });
        }
        return fields.build();
    }

    private static Value tagged(String type, Value value) {
        return Value.Struct.of(Map.of(type, Value.Struct.of(Map.of("value", value))));
    }
}
