package io.ibid.transfer;

import io.ibid.core.value.Value;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates documents with names and strings that file formats often get wrong. */
final class RandomDocuments {
    private static final List<String> PIECES = List.of(
            "a",
            "Zoë",
            "\uD83D\uDE00",
            " ",
            "\t",
            "\n",
            "\r\n",
            "\r",
            "\"",
            "'",
            ",",
            ";",
            "|",
            "=",
            "+",
            "-",
            "@",
            "#",
            "\\",
            "`",
            ".",
            "0",
            "7",
            "01067",
            "1,200",
            "1.200",
            "2,5",
            "1e3",
            "89000000000000000123",
            "TRUE",
            "false",
            "null",
            "[1]",
            "{}",
            "{\"a\":1}",
            "\u001b[31m",
            "\u009b",
            "\0",
            "\uFEFF",
            "\u00A0",
            "\u2003",
            "\uFF1D",
            "sep=;",
            "Total",
            "types",
            "document");

    private final Random random;

    RandomDocuments(long seed) {
        this.random = new Random(seed);
    }

    /** A document and the type declarations with which it is inserted. */
    record Typed(Value.Struct fields, String declarations) {}

    /** Returns a document that a tabular format preserves: it has no null and no binary value at the top level. */
    Value.Struct plain(int number) {
        Value.Struct.Builder document = Value.Struct.builder();
        for (int i = random.nextInt(5); i > 0; i--) {
            Value value = value(0, false);
            document.put(random.nextBoolean() ? "f" + i : text(), value.equals(Value.NULL) ? Value.FALSE : value);
        }
        return document.put("_id", id(number, false)).build();
    }

    Typed typed(int number, Supplier<Value> attachment) {
        Value.Struct.Builder document = Value.Struct.builder();
        String declarations = fields(document, 0, attachment);
        return new Typed(document.put("_id", id(number, true)).build(), declarations);
    }

    private String fields(Value.Struct.Builder fields, int depth, Supplier<Value> attachment) {
        StringJoiner declarations = new StringJoiner(", ", "(", ")").setEmptyValue("");
        for (int i = random.nextInt(5); i > 0; i--) {
            String name = random.nextBoolean() ? "f" + i : i + text();
            Value.Struct.Builder inner = Value.Struct.builder();
            String type = List.of("COUNTER", "PN_COUNTER", "REGISTER", "ATTACHMENT", "MAP", "")
                    .get(random.nextInt(depth < 2 ? 6 : 4));
            String children = type.equals("MAP") ? fields(inner, depth + 1, attachment) : "";
            fields.put(
                    name,
                    switch (type) {
                        case "COUNTER" -> Value.of(random.nextLong());
                        case "PN_COUNTER" ->
                            random.nextBoolean() ? Value.of(random.nextInt()) : Value.of(random.nextGaussian());
                        case "ATTACHMENT" -> attachment.get();
                        case "MAP" -> random.nextInt(8) == 0 && children.isEmpty() ? attachment.get() : inner.build();
                        default -> value(depth, true);
                    });
            if (!type.isEmpty()) {
                declarations.add("`" + name.replace("`", "``") + "` " + type + children);
            }
        }
        return declarations.toString();
    }

    private Value id(int number, boolean withBinary) {
        return switch (random.nextInt(withBinary ? 5 : 4)) {
            case 0 -> Value.of(number);
            case 1 -> Value.of(Integer.toString(number));
            case 2 -> Value.of(text() + "x" + number);
            case 3 ->
                Value.Struct.builder()
                        .put("n", Value.of(number))
                        .put("t", Value.of(text()))
                        .build();
            default -> new Value.Array(List.of(Value.of(number), binary()));
        };
    }

    private Value value(int depth, boolean withBinary) {
        return switch (random.nextInt(depth < 3 ? 11 : 9)) {
            case 0 -> Value.NULL;
            case 1 -> Value.of(random.nextBoolean());
            case 2 -> Value.of(random.nextLong() >> random.nextInt(64));
            case 3 -> Value.of(random.nextGaussian() * Math.pow(10, random.nextInt(600) - 300));
            case 4 -> Value.of(random.nextInt(-5_000, 5_000) / 1_000.0);
            case 5 -> withBinary ? binary() : Value.of("");
            case 9 ->
                new Value.Array(Stream.generate(() -> value(depth + 1, withBinary))
                        .limit(random.nextInt(3))
                        .toList());
            case 10 -> {
                Value.Struct.Builder object = Value.Struct.builder();
                for (int i = random.nextInt(3); i > 0; i--) {
                    object.put(text(), value(depth + 1, withBinary));
                }
                yield object.build();
            }
            default -> Value.of(text());
        };
    }

    private Value binary() {
        return new Value.Binary(bytes(6));
    }

    byte[] bytes(int lengthMax) {
        byte[] bytes = new byte[random.nextInt(lengthMax)];
        random.nextBytes(bytes);
        return bytes;
    }

    private String text() {
        return Stream.generate(() -> PIECES.get(random.nextInt(PIECES.size())))
                .limit(random.nextInt(4))
                .collect(Collectors.joining());
    }
}
