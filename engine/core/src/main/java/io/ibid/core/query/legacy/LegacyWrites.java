package io.ibid.core.query.legacy;

import static io.ibid.core.query.legacy.LegacySelection.name;

import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The DQL for writes of the legacy APIs. Names are always quoted. A statement that changes one document takes its id as
 * {@code :id}, and its operand as {@code :value}.
 */
public final class LegacyWrites {
    /** Lets a write set a stored PN counter, as an import does. Two such writes add up if they are concurrent. */
    public static final String SETTING_COUNTERS = "/*+ {\"#restart_counters\": true} */ ";

    private LegacyWrites() {}

    /** Returns the statement that inserts the document {@code :value}, or overwrites the fields that it supplies. */
    public static String upsert(String collection, SortedMap<Path, FieldType> types) {
        return "INSERT INTO " + declared(collection, types) + " DOCUMENTS (:value) ON ID CONFLICT DO UPDATE";
    }

    public static String set(String collection, Path path, FieldType type) {
        return update(collection, declared(collection, path, type), "SET " + field(collection, path) + " = :value");
    }

    /** Returns the statement that sets a field with the type that a schema declares. */
    public static String set(String collection, Path path) {
        return update(collection, name(collection), "SET " + field(collection, path) + " = :value");
    }

    public static String unset(String collection, Path path) {
        return update(collection, name(collection), "UNSET " + field(collection, path));
    }

    /** @param counter {@link FieldType#COUNTER} or {@link FieldType#PN_COUNTER} */
    public static String increment(String collection, Path path, FieldType counter) {
        String operation = counter == FieldType.COUNTER ? " INCREMENT" : " PN_INCREMENT";
        return update(collection, name(collection), "APPLY " + field(collection, path) + operation + " BY :value");
    }

    /**
     * Returns the path of a field to write. It is qualified, because DQL would read a first name that equals the
     * collection's name as the collection.
     */
    public static String field(String collection, Path path) {
        return path.keys().stream()
                .map(LegacySelection::name)
                .collect(Collectors.joining(".", name(collection) + ".", ""));
    }

    private static String update(String collection, String target, String change) {
        return "UPDATE " + target + " " + change + " WHERE " + name(collection) + ".`_id` = :id";
    }

    private static String declared(String collection, Path path, FieldType type) {
        SortedMap<Path, FieldType> types = new TreeMap<>();
        types.put(path, type);
        return declared(collection, types);
    }

    /** @param types the declared types; no path is a prefix of another */
    private static String declared(String collection, SortedMap<Path, FieldType> types) {
        return types.isEmpty() ? name(collection) : "COLLECTION " + name(collection) + " " + definitions(types, 0);
    }

    /** Returns the type definitions of paths that share their first {@code depth} names. */
    private static String definitions(SortedMap<Path, FieldType> types, int depth) {
        SortedMap<String, SortedMap<Path, FieldType>> byName = new TreeMap<>();
        types.forEach((path, type) -> byName.computeIfAbsent(path.key(depth), unused -> new TreeMap<>())
                .put(path, type));
        List<String> definitions = new ArrayList<>();
        byName.forEach((name, below) -> definitions.add(name(name) + " "
                + (below.firstKey().depth() == depth + 1
                        ? below.firstEntry().getValue().name()
                        : "MAP " + definitions(below, depth + 1))));
        return "(" + String.join(", ", definitions) + ")";
    }
}
