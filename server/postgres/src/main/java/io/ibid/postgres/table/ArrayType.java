package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * An array, whose dimensions nest. An array stays a string if nesting would not describe it: if it does not begin at
 * index 1, or if it has several dimensions of elements that may be arrays themselves.
 */
record ArrayType(ColumnType element, char delimiter) implements ColumnType {

    @Override
    public Value fromSql(String text) {
        return staysText(text) ? Value.of(text) : new Parser(text).array();
    }

    @Override
    public boolean isOpaque() {
        return element.isOpaque();
    }

    @Override
    public ColumnType with(Decimals chosen) {
        return new ArrayType(element.with(chosen), delimiter);
    }

    private boolean staysText(String text) {
        return text.startsWith("[") || (elementMayBeArray() && text.startsWith("{{"));
    }

    private boolean elementMayBeArray() {
        return element instanceof JsonType || element instanceof ArrayType;
    }

    @Override
    public String toSql(Value value) throws UnfitValue {
        if (value instanceof Value.Text(String text) && staysText(text)) {
            return CharacterType.TEXT.toSql(value);
        }
        if (!(value instanceof Value.Array(List<Value> elements))) {
            throw UnfitValue.expected("an array", value);
        }
        if (!elementMayBeArray()) {
            dimensions(value);
        }
        StringJoiner text = new StringJoiner(String.valueOf(delimiter), "{", "}");
        for (Value each : elements) {
            text.add(elementToSql(each));
        }
        return text.toString();
    }

    /** Returns the length of each dimension. Before version 17, PostgreSQL reshapes some irregular arrays. */
    private static List<Integer> dimensions(Value value) throws UnfitValue {
        if (!(value instanceof Value.Array(List<Value> elements))) {
            return List.of();
        }
        List<Integer> inner = null;
        for (Value each : elements) {
            List<Integer> lengths = dimensions(each);
            if (lengths.contains(0) || (inner != null && !inner.equals(lengths))) {
                throw new UnfitValue(UnfitValue.INVALID_VALUE, "nested arrays must have equal lengths above 0");
            }
            inner = lengths;
        }
        List<Integer> all = new ArrayList<>(inner == null ? List.of() : inner);
        all.addFirst(elements.size());
        return all;
    }

    private String elementToSql(Value value) throws UnfitValue {
        if (value instanceof Value.Null) {
            return "NULL";
        }
        if (value instanceof Value.Array && !elementMayBeArray()) {
            return toSql(value);
        }
        return '"' + element.toSql(value).replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /** Parses PostgreSQL's output, which is well-formed and has no optional spaces. */
    private final class Parser {
        private final String text;
        private int at;

        Parser(String text) {
            this.text = text;
        }

        Value array() {
            List<Value> elements = new ArrayList<>();
            at++;
            while (text.charAt(at) != '}') {
                if (!elements.isEmpty()) {
                    at++;
                }
                elements.add(
                        switch (text.charAt(at)) {
                            case '{' -> array();
                            case '"' -> quoted();
                            default -> bare();
                        });
            }
            at++;
            return new Value.Array(elements);
        }

        private Value quoted() {
            StringBuilder content = new StringBuilder();
            for (at++; text.charAt(at) != '"'; at++) {
                if (text.charAt(at) == '\\') {
                    at++;
                }
                content.append(text.charAt(at));
            }
            at++;
            return element.fromSql(content.toString());
        }

        private Value bare() {
            int start = at;
            while (text.charAt(at) != delimiter && text.charAt(at) != '}') {
                at++;
            }
            String content = text.substring(start, at);
            return content.equals("NULL") ? Value.NULL : element.fromSql(content);
        }
    }
}
