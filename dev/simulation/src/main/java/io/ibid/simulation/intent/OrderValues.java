package io.ibid.simulation.intent;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads the parts of an order. An absent object, array or number counts as empty or 0. */
final class OrderValues {
    private OrderValues() {}

    static boolean isCounter(String path) {
        return path.equals("guests") || path.equals("tips") || path.endsWith(".qty");
    }

    /** Returns the values that users enter separately, by their paths in an {@link Intent}. */
    static Map<String, Value> byPath(Value.Struct order) {
        Map<String, Value> values = new TreeMap<>();
        fields(order).forEach((name, value) -> {
            switch (name) {
                case "_id" -> {}
                case "seats" -> fields(value).forEach((seat, guest) -> values.put("seats." + seat, guest));
                case "rows" -> values.put(name, sortedRows(elements(value)));
                case "lines" -> elements(value).forEach(line -> values.putAll(lineByPath(line)));
                default -> values.put(name, value);
            }
        });
        return values;
    }

    static Map<String, Value> lineByPath(Value.Struct line) {
        String path = "lines." + text(line, "_id");
        Map<String, Value> values = new TreeMap<>(Map.of(path, Value.TRUE));
        fields(line.with("_id", Value.MISSING)).forEach((name, value) -> values.put(path + "." + name, value));
        return values;
    }

    /** Sorts rows for a comparison, because a user has no intent about the place of a hidden row. */
    static Value sortedRows(List<Value.Struct> rows) {
        return array(rows.stream()
                .sorted(Comparator.comparing(row -> text(row, "sku")))
                .toList());
    }

    static List<String> lineIds(Value.Struct order) {
        return elements(order.get("lines")).stream()
                .map(line -> text(line, "_id"))
                .toList();
    }

    /** Returns the different values in a result of {@code siblings}, as JSON. */
    static Set<String> siblingValues(Value siblings) {
        Set<String> values = new TreeSet<>();
        elements(siblings).forEach(sibling -> values.add(print(sibling.get("value"))));
        return values;
    }

    /** Returns a modifiable copy of an array's objects. */
    static List<Value.Struct> elements(Value value) {
        List<Value.Struct> elements = new ArrayList<>();
        if (value instanceof Value.Array array) {
            array.elements().forEach(element -> elements.add((Value.Struct) element));
        }
        return elements;
    }

    static Value array(List<Value.Struct> elements) {
        return new Value.Array(List.copyOf(elements));
    }

    static Value.Struct object(Value value) {
        return value instanceof Value.Struct object ? object : Value.Struct.EMPTY;
    }

    static Map<String, Value> fields(Value value) {
        Value.Struct object = object(value);
        Map<String, Value> fields = new TreeMap<>();
        for (int i = 0; i < object.size(); i++) {
            fields.put(object.name(i), object.value(i));
        }
        return fields;
    }

    static Value plus(Value number, long amount) {
        return Value.of(amount + (number instanceof Value.Int(long value) ? value : 0));
    }

    static String text(Value.Struct object, String name) {
        return ((Value.Text) object.get(name)).value();
    }

    static String print(Value value) {
        return value instanceof Value.Missing ? "MISSING" : Json.write(value);
    }
}
