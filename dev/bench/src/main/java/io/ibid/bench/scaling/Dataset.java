package io.ibid.bench.scaling;

import io.ibid.bench.scaling.StatementClient.Action;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The data of one size, and the arguments that statements may name. {@code orders} has many small documents, and
 * {@code wide} has one, whose fields are the large arguments.
 */
final class Dataset {
    static final int SMALL = 200;

    private static final Pattern PARAMETER = Pattern.compile("(?<!\\w):(\\w+)");
    private static final Instant START = Instant.parse("2026-03-15T00:00:00Z");

    private final int size;
    private final Map<String, Object> arguments = new HashMap<>();

    Dataset(int size) {
        this.size = size;
        arguments.put("numbers", list(size, i -> i * 7 % size));
        arguments.put("others", list(size, i -> i + size / 2));
        arguments.put("ids", list(size, i -> "o" + i));
        arguments.put("words", String.join(" ", list(size, i -> "word" + i)));
        arguments.put("json", list(size, i -> i).toString());
        arguments.put("base64", "AQID".repeat(size));
        arguments.put("object", object(0));
        arguments.put("elements", list(size, i -> Map.of("_id", "e" + i, "n", i)));
        arguments.put("size", size);
        arguments.put("date", START.toString());
        arguments.put("padding", "x".repeat(70_000)); // a smaller document is read by a cheaper path
        arguments.put("wide", with(arguments, "_id", "w"));

        arguments.put("orders", orders(size));
        arguments.put("edited", object(1));
        arguments.put("changed", list(size, i -> Map.of("_id", "e" + i, "n", -i)));
        arguments.put("reversed", list(size, i -> Map.of("_id", "e" + (size - 1 - i), "n", size - 1 - i)));
        arguments.put("recent", START.plusSeconds(size - 20).toString());
        arguments.put("subscriptions", list(size / 10, i -> Map.of("query", "SELECT * FROM orders WHERE shop = " + i)));
        arguments.put("schema", schema());
    }

    static List<Map<String, Object>> orders(int count) {
        return list(
                count,
                i -> Map.of(
                        "_id",
                        "o" + i,
                        "k",
                        i,
                        "n",
                        i,
                        "shop",
                        i % 10,
                        "name",
                        "word" + i + " tea",
                        "tags",
                        List.of("o" + i, "tea"),
                        "at",
                        START.plusSeconds(i).toString()));
    }

    String schema() {
        return String.join("", list(size, i -> "COLLECTION c" + i + " (a STRING);"));
    }

    private Map<String, Integer> object(int value) {
        return IntStream.range(0, size).boxed().collect(Collectors.toMap(i -> "o" + i, i -> value));
    }

    private static <T> List<T> list(int size, IntFunction<T> element) {
        return IntStream.range(0, size).mapToObj(element).toList();
    }

    private static Map<String, Object> with(Map<String, Object> fields, String name, Object value) {
        Map<String, Object> copy = new HashMap<>(fields);
        copy.put(name, value);
        return copy;
    }

    void loadInto(StatementClient client) throws IOException, InterruptedException {
        List<String> statements = List.of(
                "ALTER SYSTEM SET live_query_system_collection_refresh_interval = 10",
                "CREATE INDEX by_k ON orders (k)",
                "CREATE INDEX by_at ON orders (at)",
                "CREATE INDEX by_tag ON orders (DISTINCT tags)",
                "CREATE FULLTEXT INDEX by_name ON orders (name)",
                "INSERT INTO orders DOCUMENTS (:orders)",
                "INSERT INTO wide DOCUMENTS (:wide)",
                "INSERT INTO system:sync_subscriptions DOCUMENTS (:subscriptions)");
        for (String statement : statements) {
            perform(client, Action.EXECUTE, statement);
        }
        for (int i = 0; i < size / 20; i++) {
            perform(client, Action.EXECUTE, "INSERT INTO other" + i + " DOCUMENTS ({'a': 1})");
        }
    }

    /** Performs an action with the arguments that its statement names. */
    Usage perform(StatementClient client, Action action, String statement) throws IOException, InterruptedException {
        Map<String, Object> named = new HashMap<>();
        PARAMETER.matcher(statement).results().forEach(name -> named.put(name.group(1), arguments.get(name.group(1))));
        return client.perform(action, statement, named);
    }
}
