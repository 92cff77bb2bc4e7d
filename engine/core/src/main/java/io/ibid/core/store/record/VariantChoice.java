package io.ibid.core.store.record;

import io.ibid.core.crdt.Field;
import io.ibid.core.crdt.Node;
import io.ibid.core.list.StoredList;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.Misfit;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.BinaryWriter;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes what a statement with declarations, or in strict mode, sees of a document whose fields have several
 * variants. For each field it picks the requested variant, even a hidden one. This is rare, so it simply builds a new
 * value. Used once.
 */
final class VariantChoice {

    private final Typing typing;
    private final ByteWriter bytes = new ByteWriter(512);
    private final BinaryWriter out = new BinaryWriter(bytes);

    private final BiConsumer<Path, Misfit> laterValues;

    private VariantChoice(Typing typing, BiConsumer<Path, Misfit> laterValues) {
        this.laterValues = laterValues;
        this.typing = typing;
    }

    /** Returns the record's value with the requested variants. That is the stored value, unless it hides some. */
    static View apply(Record record, Typing typing) {
        return apply(record, typing, (path, misfit) -> {});
    }

    /** @param laterValues receives each value other than NULL that is later than the variant which a shape requests */
    static View apply(Record record, Typing typing, BiConsumer<Path, Misfit> laterValues) {
        if (!RecordFlags.has(record.flags(), RecordFlags.HIDDEN)) {
            return record.view();
        }
        VariantChoice choice = new VariantChoice(typing, laterValues);
        Node.Branch root = record.document().reading().root();
        if (typing.shape() == null) {
            choice.branch(root, Path.ROOT);
        } else {
            choice.shaped(root, typing.shape(), Path.ROOT, typing.strict());
        }
        return new View(choice.bytes.toByteArray());
    }

    /** Returns the variant that a statement sees of a field, or null. */
    static @Nullable Node variant(Field field, Path path, Typing typing) {
        FieldShape shape = typing.shapeAt(path);
        if (shape != null) {
            return latestOf(field, shape);
        }
        FieldType declared = typing.typeAt(path);
        if (declared != null) {
            Node own = field.variant(declared);
            return own == null && declared.isCounter() ? latestOf(field, FieldShape.of(ShapeKind.of(declared))) : own;
        }
        return typing.strict() ? field.variant(FieldType.REGISTER) : field.shown();
    }

    private static @Nullable Node latestOf(Field field, FieldShape shape) {
        if (shape.reads(field.shown().type())) {
            return field.shown();
        }
        for (Node node : field.hidden()) {
            if (shape.reads(node.type())) {
                return node;
            }
        }
        return shape.readsInstead(field.shown().type(), field.shown().value()) ? field.shown() : null;
    }

    private void branch(Node.Branch branch, Path path) {
        Node[] seen = new Node[branch.size()];
        int count = 0;
        for (int i = 0; i < seen.length; i++) {
            Node node = variant(branch.field(i), path.child(branch.name(i)), typing);

            if (node != null) {
                seen[i] = node;
                count++;
            }
        }
        out.beginMap(count);
        for (int i = 0; i < seen.length; i++) {
            if (seen[i] != null) {
                out.key(branch.name(i));
                node(seen[i], path.child(branch.name(i)));
            }
        }
        out.endMap();
    }

    /** A field without the requested variant keeps its shown one, so that {@link ShapeReader} can report it. */
    private void shaped(Node.Branch branch, @Nullable FieldShape shape, Path parent, boolean strict) {
        FieldShape entry = shape != null && shape.kind() == ShapeKind.LIST ? entryOf(shape) : null;
        out.beginMap(branch.size());
        for (int i = 0; i < branch.size(); i++) {
            Field field = branch.field(i);
            FieldShape child = shape == null || entry != null ? entry : shape.child(branch.name(i));
            Node requested = child != null ? latestOf(field, child) : strict ? field.variant(FieldType.REGISTER) : null;
            Path path = parent.child(branch.name(i));
            Node latest = field.shown();
            if (child != null
                    && requested != null
                    && requested.type() != latest.type()
                    && !child.reads(latest.type())
                    && !(latest.value() instanceof Value.Null)
                    && !(latest.type().isCounter() && latest.value().equals(requested.value()))) {
                laterValues.accept(
                        path, Misfit.ofCrdtType(path.toString(), latest.value(), latest.type(), child.kind()));
            }
            out.key(branch.name(i));
            switch (requested == null ? latest : requested) {
                case Node.Branch map -> shaped(map, child, path, strict && (child == null || !child.readsMaps()));
                case Node.Leaf leaf -> leaf(out, leaf);
            }
        }
        out.endMap();
    }

    /** Returns the shape of an entry of the map that stores a list. */
    private static FieldShape entryOf(FieldShape list) {
        Map<String, FieldShape> fields = new TreeMap<>();
        fields.put(StoredList.AT, FieldShape.of(ShapeKind.REGISTER));
        fields.put(StoredList.MOVED, FieldShape.of(ShapeKind.REGISTER));
        if (list.element() != null) {
            fields.put(StoredList.VALUE, list.element());
        }
        return FieldShape.withFields(ShapeKind.MAP, fields);
    }

    private void node(Node node, Path path) {
        switch (node) {
            case Node.Branch map -> branch(map, path);
            case Node.Leaf leaf -> leaf(out, leaf);
        }
    }

    /** Writes anything but a map. */
    static void leaf(BinaryWriter out, Node.Leaf leaf) {
        switch (leaf.type()) {
            case REGISTER -> out.opaque(leaf.value());
            case ATTACHMENT -> {
                if (!(leaf.value() instanceof Value.Struct token)) {
                    throw new AssertionError("an attachment of " + leaf.value());
                }
                out.attachment(token);
            }
            case COUNTER -> {
                if (!(leaf.value() instanceof Value.Int number)) {
                    throw new AssertionError("a counter of " + leaf.value());
                }
                out.counter(number.value());
            }
            case PN_COUNTER -> out.pnCounter(leaf.value());
            case MAP -> throw new AssertionError("a map that is a leaf");
        }
    }
}
