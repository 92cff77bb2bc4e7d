package io.ibid.core.value;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys that lead from a document's root to a field; the empty path is the root itself. Ordered key by key by code
 * point.
 */
public record Path(List<String> keys) implements Comparable<Path> {

    public static final Path ROOT = new Path(List.of());

    public Path {
        keys = List.copyOf(keys);
    }

    public static Path of(String... keys) {
        return new Path(List.of(keys));
    }

    public Path child(String key) {
        if (keys.isEmpty()) {
            return new Path(List.of(key));
        }
        if (keys.size() == 1) {
            return new Path(List.of(keys.get(0), key));
        }
        List<String> extended = new ArrayList<>(keys.size() + 1);
        extended.addAll(keys);
        extended.add(key);
        return new Path(extended);
    }

    /** Returns the value at this path, or MISSING. */
    public Value valueIn(Value.Struct document) {
        Value value = document;
        for (String key : keys) {
            value = value instanceof Value.Struct fields ? fields.get(key) : Value.MISSING;
        }
        return value;
    }

    /** Returns the document with values at these paths, of which none is the root. Each parent becomes an object. */
    public static Value.Struct setAll(Value.Struct document, Map<Path, Value> values) {
        return setAll(document, 0, List.copyOf(values.entrySet()));
    }

    private static Value.Struct setAll(Value parent, int level, List<Map.Entry<Path, Value>> values) {
        Map<String, Value> fields = new TreeMap<>();
        if (parent instanceof Value.Struct present) {
            for (int i = 0; i < present.size(); i++) {
                fields.put(present.name(i), present.value(i));
            }
        }
        Map<String, List<Map.Entry<Path, Value>>> deeper = new TreeMap<>();
        for (Map.Entry<Path, Value> entry : values) {
            Path path = entry.getKey();
            if (path.depth() == level + 1) {
                fields.put(path.key(level), entry.getValue());
            } else {
                deeper.computeIfAbsent(path.key(level), any -> new ArrayList<>())
                        .add(entry);
            }
        }
        deeper.forEach((key, below) ->
                fields.put(key, setAll(fields.getOrDefault(key, Value.MISSING), level + 1, below)));
        return Value.Struct.of(fields);
    }

    public int depth() {
        return keys.size();
    }

    /** Returns the key at a depth, counted from 0. */
    public String key(int index) {
        return keys.get(index);
    }

    /** Returns the number of characters in the keys, plus one for the length of each key. */
    public long chars() {
        long chars = 0;
        for (int i = 0; i < keys.size(); i++) {
            chars += keys.get(i).length() + 1;
        }
        return chars;
    }

    public boolean startsWith(Path prefix) {
        int depth = prefix.keys.size();
        if (keys.size() < depth) {
            return false;
        }
        for (int i = 0; i < depth; i++) {
            if (!keys.get(i).equals(prefix.keys.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether one of the two paths begins with the other. */
    public boolean overlaps(Path other) {
        return startsWith(other) || other.startsWith(this);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same object needs no comparison
    public int compareTo(Path other) {
        if (keys == other.keys) {
            return 0;
        }
        int depth = Math.min(keys.size(), other.keys.size());
        for (int i = 0; i < depth; i++) {
            // The fields of one map share the string of its key, however long that is.
            if (!keys.get(i).equals(other.keys.get(i))) {
                return ValueOrder.compareKeys(keys.get(i), other.keys.get(i));
            }
        }
        return Integer.compare(keys.size(), other.keys.size());
    }

    // Written by hand, because the JVM's generated methods for a record and a list are slow until they are fully
    // compiled.
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof Path that && keys.size() == that.keys.size() && startsWith(that));
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (int i = 0; i < keys.size(); i++) {
            hash = 31 * hash + keys.get(i).hashCode();
        }
        return hash;
    }

    @Override
    public String toString() {
        return String.join(".", keys);
    }
}
