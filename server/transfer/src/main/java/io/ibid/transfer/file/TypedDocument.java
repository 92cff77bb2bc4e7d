package io.ibid.transfer.file;

import io.ibid.core.query.syntax.Notation;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A document, with the types of its fields that JSON cannot express.
 *
 * @param types the result of the DQL function {@code field_types}
 * @param mergeState the result of the DQL function {@code merge_state}, or MISSING
 */
public record TypedDocument(Value.Struct fields, List<TypedPath> types, Value mergeState) {
    /** A path from a stored list to an element has the element's key, and then the name {@code value}. */
    private static final int ELEMENT_STEPS = 2;

    public TypedDocument(Value.Struct fields, List<TypedPath> types) {
        this(fields, types, Value.MISSING);
    }

    /**
     * Adds the merge state, which JSON has turned into a Base64 string.
     *
     * @throws IllegalArgumentException if the string is not Base64
     */
    public TypedDocument withMergeState(Value state) {
        return new TypedDocument(
                fields,
                types,
                state instanceof Value.Text(String base64)
                        ? new Value.Binary(Base64.getDecoder().decode(base64))
                        : state);
    }

    /** The constants are the names that {@code field_types} uses, except for {@link #LIST}. */
    public enum Type {
        REGISTER,
        MAP,
        COUNTER,
        PN_COUNTER,
        ATTACHMENT,
        BINARY,

        /** An array that an import assigns to a list. The paths into it are those of the map that stores the list. */
        LIST;

        private boolean fits(Value value) {
            return switch (this) {
                case REGISTER, MAP -> value instanceof Value.Struct;
                case COUNTER -> value instanceof Value.Int;
                case PN_COUNTER -> value instanceof Value.Int || value instanceof Value.Float;
                case ATTACHMENT -> AttachmentToken.is(value);
                case BINARY -> value instanceof Value.Binary || value instanceof Value.Text;
                case LIST -> false;
            };
        }
    }

    /**
     * The type of one field.
     *
     * @param path field names and array indexes
     */
    public record TypedPath(List<Value> path, Type type) {
        /** Returns the names of the path, separated by dots. */
        public String name() {
            return path.stream()
                    .map(step -> step instanceof Value.Text(String name) ? "." + name : "[]")
                    .collect(Collectors.joining())
                    .substring(1);
        }
    }

    public static TypedDocument plain(Value.Struct fields) {
        return new TypedDocument(fields, List.of());
    }

    /**
     * Joins a document with its result of {@code field_types}. Binary values that JSON has turned into Base64 strings
     * become binary again.
     *
     * @throws IllegalArgumentException if the types do not fit the document
     */
    public static TypedDocument of(Value.Struct fields, Value fieldTypes) {
        if (fieldTypes.equals(Value.MISSING)) {
            return plain(fields);
        }
        if (!(fieldTypes instanceof Value.Array(List<Value> entries))) {
            throw new IllegalArgumentException("the types are not a list");
        }
        List<TypedPath> types =
                entries.stream().map(entry -> parse(entry, fields)).toList();
        Set<List<Value>> binaries = types.stream()
                .filter(typed -> typed.type() == Type.BINARY)
                .map(TypedPath::path)
                .collect(Collectors.toSet());
        Value restored = binaries.isEmpty() ? fields : decode(fields, new ArrayList<>(), binaries);
        return new TypedDocument((Value.Struct) restored, types);
    }

    private static TypedPath parse(Value entry, Value.Struct fields) {
        if (entry instanceof Value.Struct struct
                && struct.get("path") instanceof Value.Array(List<Value> path)
                && !path.isEmpty()) {
            for (Type type : Type.values()) {
                if (struct.get("type").equals(Value.of(type.name()))
                        && type.fits(valueAt(fields, path))
                        && (type == Type.BINARY || path.stream().allMatch(Value.Text.class::isInstance))) {
                    return new TypedPath(path, type);
                }
            }
        }
        throw new IllegalArgumentException(Json.write(entry) + " does not describe a field of the document");
    }

    private static Value valueAt(Value document, List<Value> path) {
        Value value = document;
        for (Value step : path) {
            value = switch (value) {
                case Value.Struct struct when step instanceof Value.Text(String name) -> struct.get(name);
                case Value.Array(List<Value> elements)
                when step instanceof Value.Int(long index) && index >= 0 && index < elements.size() ->
                    elements.get((int) index);
                default -> Value.MISSING;
            };
        }
        return value;
    }

    private static Value decode(Value value, List<Value> path, Set<List<Value>> binaries) {
        switch (value) {
            case Value.Text(String base64)
            when binaries.contains(path) -> {
                return new Value.Binary(Base64.getDecoder().decode(base64));
            }
            case Value.Array(List<Value> elements) -> {
                List<Value> decoded = new ArrayList<>(elements.size());
                for (Value element : elements) {
                    path.add(Value.of(decoded.size()));
                    decoded.add(decode(element, path, binaries));
                    path.removeLast();
                }
                return new Value.Array(decoded);
            }
            case Value.Struct struct -> {
                Value.Struct.Builder decoded = Value.Struct.builder(struct.size());
                for (int i = 0; i < struct.size(); i++) {
                    path.add(Value.of(struct.name(i)));
                    decoded.put(struct.name(i), decode(struct.value(i), path, binaries));
                    path.removeLast();
                }
                return decoded.build();
            }
            default -> {
                return value;
            }
        }
    }

    /** Returns a copy of the fields without the named one. */
    public static Value.Struct without(Value.Struct fields, String name) {
        if (fields.indexOf(name) < 0) {
            return fields;
        }
        Value.Struct.Builder others = Value.Struct.builder(fields.size() - 1);
        for (int i = 0; i < fields.size(); i++) {
            if (!fields.name(i).equals(name)) {
                others.put(fields.name(i), fields.value(i));
            }
        }
        return others.build();
    }

    /** Returns a copy of the fields with this {@code _id}, replacing any existing one. */
    public static Value.Struct withId(Value.Struct fields, Value id) {
        return with(fields, "_id", id);
    }

    public static Value.Struct with(Value.Struct fields, String name, Value value) {
        Value.Struct.Builder document = Value.Struct.builder(fields.size() + 1);
        for (int i = 0; i < fields.size(); i++) {
            document.put(fields.name(i), fields.value(i));
        }
        return document.put(name, value).build();
    }

    /** Returns the types in the form that {@link #of} accepts. */
    public Value fieldTypes() {
        return new Value.Array(types.stream()
                .<Value>map(typed -> Value.Struct.builder()
                        .put("path", new Value.Array(typed.path()))
                        .put("type", Value.of(typed.type().name()))
                        .build())
                .toList());
    }

    /** Returns the ids of the blobs that the document's attachment tokens name. */
    public List<AttachmentId> attachments() {
        return types.stream()
                .filter(typed -> typed.type() == Type.ATTACHMENT)
                .flatMap(typed -> Stream.ofNullable(AttachmentToken.idOf(valueAt(fields, typed.path()))))
                .toList();
    }

    /**
     * Returns the type declarations that an INSERT needs, such as {@code (`a` MAP (`n` COUNTER))}, or an empty string.
     */
    public String declarations() {
        return types.isEmpty()
                ? ""
                : declarations(
                        types.stream()
                                .filter(typed -> typed.type() != Type.BINARY)
                                .toList(),
                        0);
    }

    private static String declarations(List<TypedPath> types, int depth) {
        Map<String, List<TypedPath>> byField = types.stream()
                .filter(typed -> typed.path().size() > depth)
                .collect(Collectors.groupingBy(
                        typed -> ((Value.Text) typed.path().get(depth)).value(), TreeMap::new, Collectors.toList()));
        StringJoiner fields = new StringJoiner(", ", "(", ")").setEmptyValue("");
        byField.forEach((name, inside) -> {
            StringBuilder field = new StringBuilder();
            Notation.name(field, name);
            fields.add(field.append(' ').append(definition(inside, depth + 1)));
        });
        return fields.toString();
    }

    /** Returns the type of a field whose path has {@code depth} names, given the types at that path and below it. */
    private static String definition(List<TypedPath> types, int depth) {
        if (types.stream()
                .anyMatch(typed -> typed.type() == Type.LIST && typed.path().size() == depth)) {
            List<TypedPath> ofElements =
                    types.stream().filter(typed -> typed.path().size() > depth).toList();
            return ofElements.isEmpty() ? "LIST" : "LIST OF " + definition(ofElements, depth + ELEMENT_STEPS);
        }
        String children = declarations(types, depth);
        return children.isEmpty() ? types.getFirst().type().name() : "MAP " + children;
    }
}
