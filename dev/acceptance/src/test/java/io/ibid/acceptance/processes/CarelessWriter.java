package io.ibid.acceptance.processes;

import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes random statements for the collection {@code work}, in the DQL of 0.4.0. Most values fit their declaration, so
 * that the wrong ones also stand deep within documents that are read.
 */
final class CarelessWriter {
    private static final String TOKEN = "{'id': '" + "A".repeat(43) + "', 'len': 1, 'metadata': {}}";
    private static final List<String> KEYS = List.of("a", "b", "c");

    private final Random random;
    private final FieldShape document;

    CarelessWriter(long seed, FieldShape document) {
        this.random = new Random(seed);
        this.document = document;
    }

    /** The text of a value, and that of the CRDT type as which it is written. */
    private record Literal(String text, String type) {
        static Literal register(String text) {
            return new Literal(text, "REGISTER");
        }
    }

    String statement() {
        int job = random.nextInt(40);
        String id = job < 3 ? pick(List.of("7", "{'job': 'x'}", "{'job': 1, 'more': 1}")) : "{'job': " + job + "}";
        String where = " WHERE _id = " + id;
        String name = pick(document.fields().keySet().stream()
                .filter(key -> !key.equals("_id"))
                .toList());
        Literal value = value(document.child(name));
        String update = "UPDATE COLLECTION work (" + name + " " + value.type() + ") ";
        return switch (random.nextInt(10)) {
            case 0 -> "DELETE FROM work" + where;
            case 1 -> "UPDATE work UNSET " + name + where;
            case 2 -> "UPDATE COLLECTION work (" + name + " COUNTER) APPLY " + name + " INCREMENT BY 1" + where;
            case 3, 4 ->
                value.type().contains("COUNTER") ? statement() : update + "SET " + name + " = " + value.text() + where;
            default -> upsert(id);
        };
    }

    private String upsert(String id) {
        Map<String, Literal> fields = fields(document);
        fields.put("undeclared", value(null));
        Literal all = map(fields);
        // Only an import may overwrite a PN counter.
        return "/*+ {\"#restart_counters\": true} */ INSERT INTO COLLECTION work "
                + all.type().substring("MAP".length()) + " DOCUMENTS ({'_id': " + id + ", "
                + all.text().substring(1) + ") ON ID CONFLICT DO UPDATE";
    }

    private Literal value(@Nullable FieldShape declared) {
        FieldShape shape = declared == null || random.nextInt(6) == 0
                ? FieldShape.of(pick(List.of(ShapeKind.values())))
                : declared;
        return switch (shape.kind()) {
            case STRING -> Literal.register(pick(List.of("'open'", "'done'", "''", "'1'")));
            case INTEGER -> Literal.register(pick(List.of("1", "2.0", "-3", "9007199254740993")));
            case NUMBER -> Literal.register(pick(List.of("1", "0.5", "1e300")));
            case BOOLEAN -> Literal.register(pick(List.of("true", "false")));
            case BINARY -> Literal.register("base64_decode('AP8=')");
            case REGISTER -> Literal.register(pick(List.of("null", "null", TOKEN)));
            case COUNTER -> new Literal("1", "COUNTER");
            case PN_COUNTER -> new Literal("1.5", "PN_COUNTER");
            case ATTACHMENT -> new Literal(TOKEN, "ATTACHMENT");
            case ARRAY ->
                Literal.register(fields(shape).values().stream()
                        .map(Literal::text)
                        .toList()
                        .toString());
            case OBJECT -> Literal.register(map(fields(shape)).text());
            case MAP -> map(fields(shape));
            case LIST -> {
                Map<String, Literal> entries = fields(shape);
                entries.replaceAll((key, element) -> entry(element));
                yield map(entries);
            }
        };
    }

    private Literal entry(Literal element) {
        Literal at = random.nextInt(8) == 0 ? value(null) : Literal.register("[" + random.nextInt(3) + ", 1]");
        return map(new TreeMap<>(Map.of(random.nextInt(8) == 0 ? "moved" : "at", at, "value", element)));
    }

    private Map<String, Literal> fields(FieldShape shape) {
        Map<String, Literal> fields = new TreeMap<>();
        shape.fields().forEach((name, field) -> {
            if (!name.equals("_id") && random.nextInt(8) > 0) {
                fields.put(name, value(field));
            }
        });
        for (String key : KEYS) {
            if (random.nextInt(shape.element() == null ? 5 : 2) == 0) {
                fields.put(key, value(shape.element()));
            }
        }
        return fields;
    }

    private static Literal map(Map<String, Literal> fields) {
        StringJoiner text = new StringJoiner(", ", "{", "}");
        StringJoiner type = new StringJoiner(", ", "MAP (", ")").setEmptyValue("MAP");
        fields.forEach((name, field) -> {
            text.add("'" + name + "': " + field.text());
            type.add(name + " " + field.type());
        });
        return new Literal(text.toString(), type.toString());
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
