package io.ibid.core.store;

import io.ibid.core.crdt.Field;
import io.ibid.core.crdt.Node;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** A schema, and what its statements must see of a CRDT document. It shares no code with the product's reading. */
final class SchemaModel {
    static final String TEXT = """
            COLLECTION c (
              _id (k INTEGER), r STRING REQUIRED, s STRING, i INTEGER, n NUMBER, b BOOLEAN, t COUNTER, x REGISTER,
              m (a INTEGER, t COUNTER, s STRING), q (a INTEGER REQUIRED, s STRING), d MAP OF NUMBER,
              o REGISTER (a INTEGER REQUIRED, s STRING), tags ARRAY OF STRING, os ARRAY (a INTEGER, s STRING),
              l LIST (a INTEGER REQUIRED, s STRING), p ATTACHMENT)""";

    private SchemaModel() {}

    /** Returns the document as a mutation sees it. */
    static Value.Struct seen(Value id, Node.Branch root) {
        return Value.Struct.builder()
                .put("_id", id)
                .put("r", valued(register(root, "r", SchemaModel::string)))
                .put("s", register(root, "s", SchemaModel::string))
                .put("i", plain(root, "i", SchemaModel::integer))
                .put("n", plain(root, "n", SchemaModel::number))
                .put("b", register(root, "b", value -> only(value instanceof Value.Bool, value)))
                .put("t", counter(root, "t"))
                .put("x", anyValue(root.field("x")))
                .put("m", map(root, "m", map -> pair(map).with("t", counter(map, "t"))))
                .put("q", map(root, "q", map -> withA(pair(map))))
                .put("d", map(root, "d", SchemaModel::numbers))
                .put("o", register(root, "o", value -> withA(object(value))))
                .put("tags", register(root, "tags", value -> array(value, SchemaModel::string)))
                .put("os", register(root, "os", value -> array(value, SchemaModel::object)))
                .put("p", field(root, "p", FieldType.ATTACHMENT, Node::value))
                .put("l", map(root, "l", SchemaModel::list))
                .build();
    }

    static boolean isShown(Value.Struct seen) {
        return seen.get("r") instanceof Value.Text
                && seen.get("_id") instanceof Value.Struct id
                && id.size() == 1
                && id.get("k") instanceof Value.Int;
    }

    private static Value field(Node.Branch parent, String name, FieldType type, Function<Node, Value> read) {
        Field field = parent.field(name);
        Node variant = field == null ? null : field.variant(type);
        if (field != null && (variant == null ? field.shown() : variant).value().equals(Value.NULL)) {
            return Value.NULL;
        }
        return variant == null ? Value.MISSING : read.apply(variant);
    }

    /** A bare REGISTER shows the later of a register and a map. */
    private static Value anyValue(Field field) {
        return field == null
                ? Value.MISSING
                : Stream.concat(Stream.of(field.shown()), field.hidden().stream())
                        .filter(node -> node.type() == FieldType.REGISTER || node.type() == FieldType.MAP)
                        .map(Node::value)
                        .findFirst()
                        .orElse(Value.MISSING);
    }

    private static Value register(Node.Branch parent, String name, Function<Value, Value> read) {
        return field(parent, name, FieldType.REGISTER, node -> read.apply(node.value()));
    }

    /** Without a register, a plain number shows a counter. */
    private static Value plain(Node.Branch parent, String name, Function<Value, Value> read) {
        Field field = parent.field(name);
        return field != null
                        && field.variant(FieldType.REGISTER) == null
                        && field.shown().type().isCounter()
                ? read.apply(field.shown().value())
                : register(parent, name, read);
    }

    /** Without a counter, a COUNTER shows a plain integer. */
    private static Value counter(Node.Branch parent, String name) {
        Field field = parent.field(name);
        return field != null
                        && field.variant(FieldType.COUNTER) == null
                        && field.shown().type() == FieldType.REGISTER
                ? register(parent, name, value -> value.equals(Value.NULL) ? value : integer(value))
                : field(parent, name, FieldType.COUNTER, Node::value);
    }

    private static Value map(Node.Branch parent, String name, Function<Node.Branch, Value> read) {
        return field(parent, name, FieldType.MAP, node -> read.apply((Node.Branch) node));
    }

    private static Value.Struct pair(Node.Branch map) {
        return Value.Struct.EMPTY
                .with("a", plain(map, "a", SchemaModel::integer))
                .with("s", register(map, "s", SchemaModel::string));
    }

    private static Value object(Value value) {
        if (!(value instanceof Value.Struct object)) {
            return Value.MISSING;
        }
        Value a = object.get("a");
        Value s = object.get("s");
        return Value.Struct.EMPTY
                .with("a", a.equals(Value.NULL) ? a : integer(a))
                .with("s", s.equals(Value.NULL) ? s : string(s));
    }

    private static Value numbers(Node.Branch map) {
        Value.Struct.Builder numbers = Value.Struct.builder();
        for (int i = 0; i < map.size(); i++) {
            numbers.put(map.name(i), plain(map, map.name(i), SchemaModel::number));
        }
        return numbers.build();
    }

    /** The test gives all elements one position, so their keys order them. */
    private static Value list(Node.Branch map) {
        List<Value> elements = new ArrayList<>();
        for (int i = 0; i < map.size(); i++) {
            elements.add(map(
                    map,
                    map.name(i),
                    entry -> only(entry.field("at") != null, map(entry, "value", SchemaModel::pair))));
        }
        return new Value.Array(elements.stream()
                .filter(element -> withA(element) instanceof Value.Struct)
                .toList());
    }

    private static Value array(Value value, Function<Value, Value> read) {
        return value instanceof Value.Array(List<Value> elements)
                ? new Value.Array(elements.stream()
                        .map(read)
                        .filter(element -> !element.equals(Value.MISSING))
                        .toList())
                : Value.MISSING;
    }

    private static Value withA(Value value) {
        return only(
                value instanceof Value.Struct object && !valued(object.get("a")).equals(Value.MISSING), value);
    }

    private static Value valued(Value value) {
        return only(!value.equals(Value.NULL), value);
    }

    private static Value string(Value value) {
        return only(value instanceof Value.Text, value);
    }

    private static Value number(Value value) {
        return only(value instanceof Value.Int || value instanceof Value.Float, value);
    }

    private static Value integer(Value value) {
        return only(value instanceof Value.Int || (value instanceof Value.Float(double real) && real % 1 == 0), value);
    }

    private static Value only(boolean fits, Value value) {
        return fits ? value : Value.MISSING;
    }
}
