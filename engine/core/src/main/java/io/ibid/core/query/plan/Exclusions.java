package io.ibid.core.query.plan;

import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The fields that a wildcard leaves out: {@code MISSING a, MISSING b.c}. Immutable. */
public final class Exclusions {
    private final Node root = new Node();

    /** The exclusions under one name: the whole field, or some of its children. */
    private static final class Node {
        private final SortedMap<String, Node> below = new TreeMap<>();
        private boolean whole;
    }

    public Exclusions(List<Path> paths) {
        for (Path path : paths) {
            Node node = root;
            for (String key : path.keys()) {
                node = node.below.computeIfAbsent(key, unused -> new Node());
            }
            node.whole = true;
        }
    }

    /** Adds the fields of a document that are not excluded to a result row. */
    void putOthers(Value.Struct document, Value.Struct.Builder target) {
        putOthers(root, document, target);
    }

    private static void putOthers(Node node, Value.Struct struct, Value.Struct.Builder target) {
        for (int i = 0; i < struct.size(); i++) {
            Node excluded = node.below.get(struct.name(i));
            Value value = struct.value(i);
            if (excluded == null) {
                target.put(struct.name(i), value);
            } else if (!excluded.whole) {
                target.put(struct.name(i), value instanceof Value.Struct child ? others(excluded, child) : value);
            }
        }
    }

    private static Value.Struct others(Node node, Value.Struct struct) {
        Value.Struct.Builder others = Value.Struct.builder();
        putOthers(node, struct, others);
        return others.build();
    }
}
