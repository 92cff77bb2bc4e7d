package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.IndexShape.Kind;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Generated searches give the same rows and ranks through an index as with {@code USE INDEX ''}. */
@Tag("slow")
class SearchOracleTest {
    private static final int STORES = Boolean.getBoolean("ibid.long") ? 300 : 2;
    private static final int ROUNDS = 10;
    private static final String NO_INDEX = "USE INDEX ''";
    private static final String[] WORDS = {
        "tea", "tea", "Teapot", "team", "toast", "the", "the", "the", "green", "Grün", "crème", "a", "b2", "茶", "緑茶",
        "gruen", "t-ea", "tea-pot", "b", "2", "½", "달걀", "닭"
    };
    private static final String[] ELEMENTS = {
        "\"tea\"",
        "\"green tea\"",
        "\"the\"",
        "1",
        "1.0",
        "2",
        "null",
        "[\"team\"]",
        "{\"k\":1}",
        "{\"note\":\"green toast\"}",
        "\"" + "x".repeat(1_100) + "1\"",
        "\"" + "x".repeat(1_100) + "2\""
    };

    private Random random = new Random(0);
    private int indexed;
    private int ranked;
    private int found;

    @Test
    void an_index_changes_no_result() {
        for (int seed = 0; seed < STORES; seed++) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            try (SearchedStore here = new SearchedStore(1);
                    SearchedStore there = new SearchedStore(2)) {
                search(here, there, seed);
            }
        }
        assertThat(indexed).as("statements that used an index").isGreaterThan(STORES * 50);
        assertThat(ranked).as("statements that ranked from an index").isGreaterThan(STORES * 3);
        assertThat(found).as("statements with rows").isGreaterThan(STORES * 50);
    }

    private void search(SearchedStore here, SearchedStore there, int seed) {
        here.store.settings = new WriteSettings(new ReadSettings(seed % 2 == 1), 1 << 20, 1 << 20);
        here.index("words", Kind.FULLTEXT, "name", "text", "tags");
        here.index("nested", Kind.FULLTEXT, "name", "m.note", "tags.note", "m");
        here.index("tags", Kind.ARRAY, "tags");
        here.index("n", Kind.ORDERED, "n");
        here.store.transact(transaction -> write(here, transaction, 60));
        if (seed % 3 == 0) {
            StringBuilder many = new StringBuilder("green tea");
            for (int i = 0; i <= 10_000; i++) {
                many.append(" w").append(i);
            }
            here.run("INSERT INTO c DOCUMENTS ({'_id': 'oversized', 'text': :q})", many.toString());
        }
        TestUnit.pull(there.store, here.store);
        for (int round = 0; round < ROUNDS; round++) {
            // Concurrent writes leave husks and variants.
            there.store.transact(transaction -> write(there, transaction, 6));
            here.store.transact(transaction -> write(here, transaction, 6));
            TestUnit.pull(here.store, there.store);
            here.store.transact(transaction -> {
                write(here, transaction, random.nextInt(2) * 5);
                compare(here, transaction, seed);
            });
            mutate(here, seed);
        }
    }

    private void write(SearchedStore in, Transaction target, int count) {
        for (int i = 0; i < count; i++) {
            int number = random.nextInt(60);
            String id = number % 4 == 0 ? "" + number : "\"d" + number + "\"";
            if (random.nextInt(5) == 0) {
                in.run(target, pick("DELETE", "DELETE", "EVICT") + " FROM c WHERE _id = :q", Json.parse(id));
                continue;
            }
            StringBuilder document = new StringBuilder("{\"_id\":" + id + ",\"n\":" + random.nextInt(6));
            for (String field : List.of("name", "text", "tags", "m")) {
                if (random.nextInt(6) > 0) {
                    document.append(",\"").append(field).append("\":").append(value(field));
                }
            }
            String into = pick("c", "c", "c", "COLLECTION c (m REGISTER, tags REGISTER)");
            target.savepoint();
            try {
                in.run(
                        target,
                        "INSERT INTO " + into + " DOCUMENTS (:q) ON ID CONFLICT DO UPDATE",
                        Json.parse(document + "}"));
            } catch (QueryException refusal) {
                // An array that is written over a list becomes its elements.
                assertThat(refusal).hasMessageContaining("needs a string _id");
                target.rollbackToSavepoint();
            }
        }
    }

    private String value(String field) {
        String text = "\"" + joined(1 + random.nextInt(5), " ", WORDS) + "\"";
        String array = "[" + joined(random.nextInt(4), ",", ELEMENTS) + "]";
        if (random.nextInt(12) == 0) {
            return pick(
                    text,
                    array,
                    "7",
                    "null",
                    "{\"k\":\"tea\"}",
                    "{\"k\":{\"at\":[1],\"value\":{\"note\":\"the tea\"}}}");
        }
        return field.equals("tags") ? array : field.equals("m") ? "{\"note\":" + text + "}" : text;
    }

    private void compare(SearchedStore here, Target target, int seed) {
        for (int i = 0; i < 12; i++) {
            here.options = random.nextInt(5) == 0 ? StatementOptions.STRICT : StatementOptions.FLEXIBLE;
            here.permitted = random.nextInt(5) == 0 ? id -> id.toString().hashCode() % 3 != 0 : null;
            Value query = random.nextInt(30) == 0 ? Json.parse(pick("null", "1", "\"\"")) : Value.of(query(2));
            String select = select();
            String statement = select.replace("$", "");
            List<String> rows = here.run(target, statement, query);
            List<String> expected = here.run(target, select.replace("$", NO_INDEX), query);
            if (!select.contains("ORDER BY")) {
                rows.sort(null);
                expected.sort(null);
            }
            assertThat(rows)
                    .as("seed " + seed + ": " + statement + " with " + query)
                    .isEqualTo(expected);
            String plan = here.run(target, "EXPLAIN " + statement, query).getFirst();
            indexed += plan.contains("searchScan") ? 1 : 0;
            ranked += plan.contains("\"ranked\":true") ? 1 : 0;
            found += rows.isEmpty() ? 0 : 1;
        }
        here.options = StatementOptions.FLEXIBLE;
        here.permitted = null;
    }

    /** Returns a SELECT with a {@code $} in the place of its hint. */
    private String select() {
        String from =
                " FROM " + pick("c", "c", "c", "c", "COLLECTION c (name MAP)", "COLLECTION c (m REGISTER, tags MAP)");
        String where = from + " $ WHERE " + condition();
        String rank = "RANK(" + fields() + pick(", :q)", ", :q, [2, 0.1])", ", :q, [-1, 3, 1, 4])", ", 'tea')");
        String limit = pick(" LIMIT 1", " LIMIT 3", " LIMIT 4 OFFSET 2", "");
        return switch (random.nextInt(9)) {
            case 0 -> "SELECT " + pick("*", "_id", "DISTINCT n") + where;
            case 1 -> "SELECT COUNT(*)" + where;
            case 2 -> "SELECT " + pick("*", "_id") + where + " ORDER BY " + pick("_id", "_id DESC", "n, _id") + limit;
            case 3 ->
                "SELECT o._id AS a, i._id AS b FROM c o " + pick("", "LEFT") + " JOIN c i $ ON "
                        + pick("o.n IN i.tags", "array_contains(i.tags, o.tags[0])", "MATCH(i.name, o.name)")
                        + " WHERE o.n = 1 AND o._id IS NOT MISSING";
            default ->
                "SELECT " + pick("*", "_id", "_id, " + rank + " AS r") + where + " ORDER BY " + rank
                        + pick(" DESC", " DESC, _id", " DESC, _id", " DESC, n, _id DESC", "") + limit;
        };
    }

    private String condition() {
        String search = search();
        return switch (random.nextInt(12)) {
            case 0 -> search + " AND " + pick("n > 1", "n + 0 != 2", "_id > 'd3'", search());
            case 1 -> search + " OR " + pick("n = 1", "_id = 'd1'", search(), "(n < 3 AND " + search() + ")");
            case 2 -> "NOT (NOT " + search + pick(")", " OR n = 2)", " AND n = 2)");
            case 3 -> pick(":q < 't' OR ", ":q IS NULL OR :q > 'u' OR ", ":q < 'h' OR n = 1 OR ") + search;
            case 4 ->
                pick("NOT (:q < 't' AND NOT ", "n = 1 OR (:q < 't' OR ", "n < 4 AND (:q < 't' OR ") + search + ")";
            default -> search;
        };
    }

    private String search() {
        String element = pick(ELEMENTS).replace('"', '\'');
        return switch (random.nextInt(16)) {
            case 0 -> "array_contains(tags, " + element + ")";
            case 1 -> "(" + element + pick(" IN", " IN", " NOT IN") + " tags)";
            case 2 -> "(" + pick("ANY", "ANY", "EVERY") + " t IN tags SATISFIES t = " + element + " END)";
            case 3 -> "(ANY i:t IN tags SATISFIES " + pick("1 = t", "1 = i", "'tea' = t") + " END)";
            case 4 -> "MATCH(" + fields() + ", " + pick(":q || '*')", "PLAIN_QUERY(:q))");
            case 5 ->
                "array_contains_any(tags, ["
                        + joined(random.nextInt(4), ",", ELEMENTS).replace('"', '\'') + "])";
            case 6 -> "(MATCH(" + fields() + ", :q)" + pick(" = true", " = true", " != true", " = false") + ")";
            default -> "MATCH(" + fields() + ", :q)";
        };
    }

    private String fields() {
        return pick(
                "name",
                "tags",
                "[tags]",
                "[name, text]",
                "[name, text]",
                "[tags, text, name]",
                "[m.note, name]",
                "tags.note",
                "[m, tags.note]",
                "[text, text]");
    }

    private String query(int depth) {
        return switch (random.nextInt(depth == 0 ? 4 : 8)) {
            case 0, 1 -> pick(WORDS);
            case 2 -> pick("t*", "t*", "te*", "tea*", "gr*", "z*", "b*", "nothing", "grü*", "tea-p*", "닭*", "다*");
            case 3 -> random.nextBoolean() ? pick(WORDS) : "\"" + joined(2, " ", WORDS) + pick("\"", "\"*");
            default -> "(" + query(depth - 1) + pick(" ", " OR ", " NOT ") + query(depth - 1) + ")";
        };
    }

    /** Runs a mutation both ways, compares what each leaves, and undoes it. */
    private void mutate(SearchedStore here, int seed) {
        String statement = pick(
                        "UPDATE c $ SET name = 'tea team the', tags = ['tea', 1], n = n + 1",
                        "DELETE FROM c $",
                        "EVICT FROM c $")
                + " WHERE " + condition() + pick("", " ORDER BY _id LIMIT 2", " ORDER BY n, _id LIMIT 5");
        Value query = Value.of(query(1));
        List<List<String>> outcomes = new ArrayList<>();
        // One transaction gives the new elements of a list the same keys both times.
        here.store.transact(transaction -> {
            for (String hint : List.of("", NO_INDEX)) {
                transaction.savepoint();
                List<String> outcome = here.run(transaction, statement.replace("$", hint), query);
                outcome.sort(null);
                outcome.addAll(here.run(transaction, "SELECT * FROM c", query));
                outcomes.add(outcome);
                transaction.rollbackToSavepoint();
            }
        });
        assertThat(outcomes.getFirst())
                .as("seed " + seed + ": " + statement + " with " + query)
                .isEqualTo(outcomes.getLast());
    }

    private String joined(int count, String separator, String[] parts) {
        List<String> picked = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            picked.add(pick(parts));
        }
        return String.join(separator, picked);
    }

    private String pick(String... texts) {
        return texts[random.nextInt(texts.length)];
    }
}
