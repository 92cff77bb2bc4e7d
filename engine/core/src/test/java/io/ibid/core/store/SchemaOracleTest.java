package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.Schemas;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.read.RecordScan;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Peers without a schema write random values and CRDT types. Under a schema, every access path must give the results of
 * a store without indexes and without a schema, which holds the documents of {@link SchemaModel}.
 */
@Tag("slow")
public final class SchemaOracleTest {
    private static final int SEEDS = Integer.getInteger("ibid.seeds", Boolean.getBoolean("ibid.long") ? 300 : 4);
    private static final DeclaredSchema SCHEMA = Schemas.parse(SchemaModel.TEXT);
    private static final List<String> FIELDS = List.of("r s i n b t x m q d o tags os l p extra".split(" "));
    private static final List<String> KEYS =
            List.of("r s i n b t x m m.a m.t q q.s d d.a o o.s tags os l p.len _id.k".split(" "));
    private static final List<String> SCALARS = List.of(
            "0",
            "1",
            "3",
            "2.0",
            "1.5",
            "'tea'",
            "'green tea'",
            "'toast'",
            "true",
            "null",
            "'" + "long ".repeat(120) + "'");
    private static final String TOKEN = "{'id': '" + "A".repeat(43) + "', 'len': 1, 'metadata': {}}";
    private static final String MISSING_IS_NOT_NULL = "a missing field is not NULL";
    private static final List<String> TESTS = List.of(
            "= ?",
            "!= ?",
            "> ?",
            "<= ?",
            "IN (?, 1, 'tea')",
            "NOT IN (?, 1)",
            "IS MISSING",
            "IS NOT MISSING",
            "IS NULL",
            "IS NOT NULL");
    private static final List<String> QUERIES = List.of(
            "SELECT * FROM c $ WHERE @ ORDER BY _id",
            "SELECT _id, %1 AS v FROM c $ WHERE @ ORDER BY _id",
            "SELECT _id FROM c $ WHERE NOT (@) ORDER BY _id",
            "SELECT _id, %1 AS v FROM c $ ORDER BY %1, _id LIMIT 4",
            "SELECT _id, %1 AS v FROM c $ ORDER BY %1 DESC, _id LIMIT 4 OFFSET 1",
            "SELECT _id, %2 AS v FROM c $ WHERE @ ORDER BY %2, _id LIMIT 3",
            "SELECT COUNT(*) AS k FROM c $",
            "SELECT COUNT(*) AS k, MIN(%1) AS lo, MAX(%1) AS hi FROM c $ WHERE @",
            "SELECT DISTINCT %1 AS v FROM c $ ORDER BY v",
            "SELECT _id FROM c $ WHERE @ OR s = 'tea' OR _id = {'k': 1} ORDER BY _id",
            "SELECT _id FROM c $ WHERE @ AND s = 'tea' ORDER BY _id",
            "SELECT * FROM c $ WHERE _id IN ({'k': 1}, {'k': 2}, 'text') ORDER BY _id",
            "SELECT _id FROM c $ WHERE MATCH([s, tags, q], 'tea NOT green') ORDER BY _id",
            "SELECT _id, RANK([s, tags, q], 't*') AS v FROM c $ WHERE MATCH([s, tags, q], 't*') ORDER BY v DESC, _id LIMIT 3",
            "SELECT _id FROM c $ WHERE MATCH(l, 'tea') ORDER BY _id",
            "SELECT _id FROM c $ WHERE array_contains(tags, ?) ORDER BY _id",
            "SELECT _id FROM c $ WHERE array_contains(os, {'a': 1}) ORDER BY _id",
            "SELECT _id FROM c $ WHERE i IN (SELECT n FROM c $ WHERE @) ORDER BY _id",
            "SELECT y._id AS u, z._id AS v FROM c y $ LEFT JOIN c z $ ON z.%1 = y.%1 ORDER BY u, v");

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void every_access_path_shows_what_the_model_shows() {
        int rows = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Tuning tuning = seed % 2 == 0 ? Tuning.production() : Tuning.tiny(seed);
            try (Tuning.Scope scope = tuning.install()) {
                rows += run(seed);
            }
        }
        assertThat(rows).isGreaterThan(100 * SEEDS);
    }

    /** Returns the number of rows that were compared. */
    public static int run(int seed) {
        try (SearchedStore own = new SearchedStore(1);
                SearchedStore remote = new SearchedStore(2)) {
            return new Run(seed, own, remote).rounds();
        } catch (RuntimeException | AssertionError failure) {
            throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
        }
    }

    private static final class Run {
        private final Random random;
        private final SearchedStore own;
        private final SearchedStore remote;
        private final StatementOptions declared;
        private final double wildShare;
        private final List<String> keys = new ArrayList<>();

        Run(int seed, SearchedStore own, SearchedStore remote) {
            this.random = new Random(seed * 7_919L);
            this.own = own;
            this.remote = remote;
            declared = new StatementOptions(random.nextInt(3) == 0).withSchema(SCHEMA);
            wildShare = pick(List.of(0.02, 0.2, 0.6));
            own.store.settings = new WriteSettings(new ReadSettings(random.nextInt(3) == 0), 1 << 20, 1 << 20);
            keys.addAll(KEYS);
            Collections.shuffle(keys, random);
            own.index("first", IndexShape.Kind.ORDERED, keys.get(0));
            own.index("second", IndexShape.Kind.ORDERED, keys.get(1), keys.get(2));
            own.index("third", IndexShape.Kind.ORDERED, keys.get(2), random.nextBoolean() ? "extra" : keys.get(3));
            own.index("names", IndexShape.Kind.ORDERED, "s");
            own.index("words", IndexShape.Kind.FULLTEXT, "s", "tags", "q", "l");
            own.index("tags", IndexShape.Kind.ARRAY, "tags");
            own.index("objects", IndexShape.Kind.ARRAY, "os");
        }

        int rounds() {
            int rows = 0;
            for (int round = 0; round < 5; round++) {
                try (Published older = own.store.store.published()) {
                    for (int i = 0; i < 12; i++) {
                        SearchedStore writer = random.nextBoolean() ? own : remote;
                        writer.store.advanceClock(1);
                        writer.store.transact(transaction -> write(writer, transaction));
                    }
                    TestUnit.pull(own.store, remote.store);
                    TestUnit.pull(remote.store, own.store);
                    rows += compareInTransaction();
                    if (round == 2) {
                        rows += compare(older, queries(), null);
                    }
                }
            }
            return rows;
        }

        /** Queries a transaction before its commit, and the state after it. */
        private int compareInTransaction() {
            List<String> queries = queries();
            List<List<String>> early = new ArrayList<>();
            own.store.transact(transaction -> {
                write(own, transaction);
                query(transaction, "SELECT COUNT(*) FROM c");
                write(own, transaction);
                queries.forEach(text -> early.add(query(transaction, text.replace("$", ""))));
            });
            try (Published now = own.store.store.published()) {
                compareMutation(now);
                return compare(now, queries, early);
            }
        }

        private int compare(Published state, List<String> queries, @Nullable List<List<String>> early) {
            int rows = 0;
            Target target = state.readOnlyTarget(own.store.settings.reading());
            try (SearchedStore model = model(state, this::isVisible, SchemaModel::isShown)) {
                for (int i = 0; i < queries.size(); i++) {
                    String text = queries.get(i);
                    List<String> expected = model.run(text.replace("$", "USE INDEX ''"), Value.NULL);
                    assertThat(query(target, text.replace("$", "USE INDEX ''")))
                            .as("scan: %s", text)
                            .isEqualTo(expected);
                    assertThat(query(target, text.replace("$", "")))
                            .as("index: %s", text)
                            .isEqualTo(expected);
                    if (early != null) {
                        assertThat(early.get(i)).as("transaction: %s", text).isEqualTo(expected);
                    }
                    rows += expected.size();
                }
            }
            return rows;
        }

        private void compareMutation(Published state) {
            String action = pick(List.of("DELETE FROM c", "EVICT FROM c", "UPDATE c SET s = 'tea'"));
            String where = filled(" WHERE @");
            Transaction abandoned = own.store.store.head().transaction(own.store.settings);
            try (SearchedStore model = model(state, this::isVisible, document -> true)) {
                String expected = refusalOf(() -> model.run(action + where, Value.NULL));
                List<String> changed = new ArrayList<>();
                String refusal = refusalOf(() -> changed.addAll(query(abandoned, action + where)));
                if (expected.contains(MISSING_IS_NOT_NULL)) {
                    assertThat(refusal).as("%s", action + where).contains(MISSING_IS_NOT_NULL);
                } else if (refusal.isEmpty()) {
                    assertThat(changed)
                            .as("%s", action + where)
                            .containsExactlyInAnyOrderElementsOf(selected(state, action, where));
                } else {
                    // The model refuses more lists, because a value that the schema hides can satisfy this guard.
                    assertThat(List.of(refusal, expected))
                            .as("%s", action + where)
                            .allMatch(message -> message.contains("this list excludes nothing"));
                }
            }
        }

        /** DELETE and EVICT also find husks. */
        private List<String> selected(Published state, String action, String where) {
            Predicate<Record> isFound =
                    action.startsWith("UPDATE") ? this::isVisible : record -> record.isVisible(/* hideHusks= */ false);
            try (SearchedStore model = model(state, isFound, document -> true)) {
                return model.run("SELECT _id FROM c" + where, Value.NULL).stream()
                        .map(row -> Json.write(((Value.Struct) Json.parse(row)).get("_id")))
                        .toList();
            }
        }

        private boolean isVisible(Record record) {
            return record.isVisible(own.store.settings.reading().hideHusks());
        }

        /** Returns an empty string if the mutation succeeds. */
        private static String refusalOf(Runnable mutation) {
            try {
                mutation.run();
                return "";
            } catch (QueryException refusal) {
                return refusal.getMessage();
            }
        }

        private SearchedStore model(Published state, Predicate<Record> read, Predicate<Value.Struct> kept) {
            List<Value> documents = new ArrayList<>();
            try (RecordScan records = state.records("c")) {
                for (Record record = records.next(); record != null; record = records.next()) {
                    Value.Struct seen = SchemaModel.seen(
                            record.id().value(), record.document().reading().root());
                    if (read.test(record) && kept.test(seen)) {
                        documents.add(seen);
                    }
                }
            }
            SearchedStore model = new SearchedStore(3);
            model.run("INSERT INTO c DOCUMENTS (:q)", new Value.Array(documents));
            return model;
        }

        private List<String> query(Target target, String text) {
            own.options = declared;
            return own.run(target, text, Value.NULL);
        }

        private List<String> queries() {
            return QUERIES.stream().map(this::filled).toList();
        }

        private String filled(String template) {
            int index = random.nextInt(3);
            return template.replace("@", "%1 " + pick(TESTS))
                    .replace("?", value(random.nextInt(2)))
                    .replace("%1", keys.get(index))
                    .replace("%2", keys.get(index + 1));
        }

        private void write(SearchedStore writer, Transaction transaction) {
            String id = random.nextInt(12) == 0
                    ? pick(List.of("'text'", "{'k': 'a'}", "{'k': 1, 'more': 1}"))
                    : "{'k': " + random.nextInt(12) + "}";
            String where = " WHERE _id = " + id;
            String field = pick(FIELDS);
            String text = switch (random.nextInt(14)) {
                case 0 -> "DELETE FROM c" + where;
                case 1 -> "EVICT FROM c" + where;
                case 2 -> "UPDATE c UNSET " + field + where;
                case 3 -> count(pick(List.of(field, "t", "m.t", "m.a")), "COUNTER") + " INCREMENT BY 1" + where;
                case 4 -> count(field, "PN_COUNTER") + " PN_INCREMENT BY 1.5" + where;
                case 7 -> "UPDATE c SET " + pick(List.of("p", "p", field)) + " = " + TOKEN + where;
                case 5 -> "UPDATE COLLECTION c (" + field + " REGISTER) SET " + field + " = " + value(2) + where;
                case 6 -> "UPDATE c SET " + field + " = " + value(2) + where;
                default ->
                    "INSERT INTO COLLECTION c (o REGISTER, x REGISTER) DOCUMENTS (" + document(id)
                            + ") ON ID CONFLICT DO UPDATE";
            };
            writer.options = StatementOptions.FLEXIBLE;
            transaction.savepoint();
            try {
                writer.run(transaction, text, Value.NULL);
            } catch (IbidException refusal) {
                // Without a declaration, the stored value decides what fits.
                assertThat(refusal.getMessage())
                        .containsAnyOf("COUNTER, which cannot", "needs a string _id", "would hide", "start from 0");
                transaction.rollbackToSavepoint();
            }
        }

        /** Only a declared counter hides a value of another type. */
        private String count(String path, String type) {
            String declared =
                    path.startsWith("m.") ? "m MAP (" + path.substring(2) + " " + type + ")" : path + " " + type;
            return (random.nextBoolean() ? "UPDATE c" : "UPDATE COLLECTION c (" + declared + ")") + " APPLY " + path;
        }

        private String document(String id) {
            StringBuilder document = new StringBuilder("{'_id': " + id);
            for (String field : FIELDS) {
                if (field.equals("r") || random.nextBoolean()) {
                    document.append(", '" + field + "': " + field(field));
                }
            }
            return document + "}";
        }

        /** Returns a value that fits a field, or a wild one. */
        private String field(String name) {
            if (random.nextDouble() < wildShare) {
                return value(2);
            }
            return switch (name) {
                case "r", "s" -> pick(SCALARS.subList(5, 8));
                case "i", "n", "x" -> pick(SCALARS.subList(0, 3));
                case "b" -> "true";
                case "m", "q", "o" -> "{'a': " + field("i") + ", 's': " + field("s") + "}";
                case "d" -> "{'a': " + field("n") + "}";
                case "tags" -> "[" + field("s") + ", " + field("s") + "]";
                case "os" -> "[" + field("o") + "]";
                case "l" -> "{'e" + random.nextInt(3) + "': {'at': [0, 1], 'value': " + field("q") + "}}";
                default -> "null";
            };
        }

        private String value(int depth) {
            return switch (depth == 0 ? 0 : random.nextInt(4)) {
                case 1 -> "[" + value(depth - 1) + ", " + value(depth - 1) + "]";
                case 2 ->
                    "{'a': " + value(depth - 1) + pick(List.of("", ", 's': " + value(0), ", 'more': 'tea'")) + "}";
                default -> pick(SCALARS);
            };
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
