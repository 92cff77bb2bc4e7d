package io.ibid.simulation.kernel;

import io.ibid.core.crdt.Node;
import io.ibid.core.crdt.Reading;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Everything that a reader can observe of a document, in a form that both the oracle and the product can compute.
 *
 * @param variants every typed variant of every field. A MAP is the struct of its shown fields
 * @param types the type of each field's shown variant
 */
record DocumentView(boolean exists, SortedMap<SlotKey, Value> variants, SortedMap<Path, FieldType> types) {

    static DocumentView of(Reading reading) {
        DocumentView shown = new DocumentView(reading.exists(), new TreeMap<>(), new TreeMap<>());
        shown.addFields(Path.ROOT, reading.root());
        return shown;
    }

    private void addFields(Path path, Node.Branch branch) {
        for (int i = 0; i < branch.size(); i++) {
            Path child = path.child(branch.name(i));
            types.put(child, branch.field(i).shown().type());
            addVariant(child, branch.field(i).shown());
            branch.field(i).hidden().forEach(node -> addVariant(child, node));
        }
    }

    private void addVariant(Path path, Node node) {
        variants.put(new SlotKey(path, node.type()), node.value());
        if (node instanceof Node.Branch map) {
            addFields(path, map);
        }
    }

    boolean visible(boolean hideHusks) {
        return exists || (!hideHusks && !variants.isEmpty());
    }

    Value get(String path, FieldType type) {
        Value value = variants.get(new SlotKey(Statement.path(path), type));
        return value == null ? Value.MISSING : value;
    }

    /** Returns the document that a query would show. */
    Value.Struct document() {
        Value.Struct.Builder struct = Value.Struct.builder();
        types.forEach((path, type) -> {
            if (path.depth() == 1) {
                struct.put(path.keys().get(0), variants.getOrDefault(new SlotKey(path, type), Value.MISSING));
            }
        });
        return struct.build();
    }
}
