package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.DocumentAccess;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.JoinGenerator;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.store.OracleDatabase;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Generated statements with restricted permissions, on the real store with 0 to 4 indexes. A statement's whole outcome
 * (rows, their order, written ids, warnings, error text and plan) is the same as on a copy that holds only the readable
 * documents, and its rows are right for that copy.
 */
@Tag("slow")
public class RestrictedOracleTest {
    private static final int STORES = Boolean.getBoolean("ibid.long") ? 2_000 : 15;
    private static final int STATEMENTS = 20;

    @Test
    void selects_and_their_plans_see_only_readable_documents() {
        int rows = 0;
        int indexScans = 0;
        for (int seed = 0; seed < STORES; seed++) {
            SelectCases cases = new SelectCases(seed);
            try (Twins twins = new Twins(seed)) {
                List<Value.Struct> readable = twins.fill("c", OracleStore.documents(seed), cases::indexKeys);
                NaiveStore naive = new NaiveStore();
                naive.insert(
                        (Command.Insert) Parser.parse("INSERT INTO c DOCUMENTS (:all)"),
                        List.copyOf(readable),
                        List.of(),
                        false);
                for (int i = 0; i < STATEMENTS; i++) {
                    String text = cases.select();
                    Outcome outcome = twins.same(text);
                    indexScans += twins.same("EXPLAIN " + text).toString().contains("indexScan") ? 1 : 0;
                    twins.same("ADVISE " + text);
                    rows += requireRight(text, outcome, naive, twins.options.strict());
                }
            }
        }
        assertThat(rows).isGreaterThan(STORES * STATEMENTS / 4);
        assertThat(indexScans).isGreaterThan(STORES / 5);
    }

    /** The number of rows that were compared with the naive evaluator's. */
    private static int requireRight(String text, Outcome outcome, NaiveStore naive, boolean strict) {
        Command.Select select = (Command.Select) Parser.parse(text);
        // The naive evaluator knows neither the system collections nor the times and authors that siblings() reports.
        if (select.from() == null
                || "system".equals(select.from().collection().namespace())
                || text.toLowerCase(Locale.ROOT).contains("siblings")) {
            return 0;
        }
        Answers expected;
        try {
            expected = new NaiveSelect(select, OracleStore.ARGUMENTS)
                    .answer(naive.visible(select.from().collection().definitions(), strict));
        } catch (NaiveFunctions.Refusal failed) {
            return 0;
        }
        assertThat(outcome.error()).as(text).isNull();
        if (!expected.allow(outcome.rows())) {
            assertThat(outcome.rows()).as(text).isEqualTo(expected.first());
        }
        return outcome.rows().size();
    }

    @Test
    void mutations_neither_see_nor_change_unreadable_documents() {
        int written = 0;
        for (int seed = 0; seed < STORES; seed++) {
            MutationCases cases = new MutationCases(seed);
            try (Twins twins = new Twins(seed)) {
                twins.fill("c", OracleStore.documents(seed), cases::indexKeys);
                List<Value.Struct> hidden = twins.hidden();
                for (int i = 0; i < STATEMENTS; i++) {
                    String text = cases.mutation();
                    written += twins.same(text).ids().size();
                    twins.same("SELECT * FROM c");
                    assertThat(twins.hidden()).as(text).isEqualTo(hidden);
                }
            }
        }
        assertThat(written).isGreaterThan(STORES * STATEMENTS / 4);
    }

    @Test
    void joins_see_only_readable_documents() {
        int rows = 0;
        for (int seed = 0; seed < STORES; seed++) {
            try (Twins twins = new Twins(seed)) {
                for (String collection : List.of("c", "d", "e")) {
                    JoinGenerator keys = new JoinGenerator(seed + collection.charAt(0));
                    twins.fill(collection, joinable(twins.random), () -> "(" + String.join(", ", keys.keys()) + ")");
                }
                for (int i = 0; i < STATEMENTS; i++) {
                    String text =
                            new JoinGenerator(seed * STATEMENTS + i).select().text();
                    Outcome outcome = twins.same(text);
                    twins.same("EXPLAIN " + text);
                    Outcome unrestricted = twins.run(twins.copy, text, null);
                    if (outcome.error() == null && unrestricted.error() == null) {
                        assertThat(outcome.rows()).as(text).hasSameSizeAs(unrestricted.rows());
                        rows += outcome.rows().size();
                    }
                }
            }
        }
        assertThat(rows).isGreaterThan(STORES);
    }

    private static List<Value.Struct> joinable(Random random) {
        List<Value.Struct> documents = new ArrayList<>();
        for (int id = 0; id < 8; id++) {
            Value.Struct.Builder document = Value.Struct.builder().put("_id", Value.of(id));
            for (String name : List.of("ref", "a", "b", "n")) {
                document.put(name, random.nextInt(5) == 0 ? Value.MISSING : Value.of(random.nextInt(4)));
            }
            documents.add(document.build());
        }
        return documents;
    }

    private record Outcome(
            List<Value.Struct> rows,
            List<Value> ids,
            List<Warning> warnings,
            @Nullable String error) {}

    /** May read and write about two thirds of the ids. */
    public record SomeIds(int seed) implements DocumentAccess {
        @Override
        public boolean mayRead(String collection, DocumentId id) {
            return new Random((collection + Json.write(id.value()) + seed).hashCode()).nextInt(3) > 0;
        }

        @Override
        public boolean mayReadAll(String collection) {
            return false;
        }

        @Override
        public boolean mayReadSome(String collection) {
            return true;
        }

        @Override
        public boolean readsEverything() {
            return false;
        }

        @Override
        public boolean mayWrite(String collection, DocumentId id) {
            return mayRead(collection, id);
        }
    }

    /** A whole database, and a copy of its readable documents with the same indexes. */
    private static final class Twins implements AutoCloseable {
        final OracleDatabase whole = new OracleDatabase();
        final OracleDatabase copy = new OracleDatabase();
        final SomeIds access;
        final Random random;
        final StatementOptions options;

        Twins(int seed) {
            access = new SomeIds(seed);
            random = new Random(seed);
            options = seed % 4 == 3 ? StatementOptions.STRICT : StatementOptions.FLEXIBLE;
        }

        /** Returns the readable documents. */
        List<Value.Struct> fill(String collection, List<Value.Struct> documents, Supplier<String> indexKeys) {
            List<Value.Struct> readable = documents.stream()
                    .filter(document -> access.mayRead(collection, DocumentId.of(document.get("_id"))))
                    .toList();
            insert(whole, collection, documents);
            insert(copy, collection, readable);
            for (int i = readable.isEmpty() ? 0 : (access.seed() + collection.charAt(0)) % 5; i > 0; i--) {
                Command.CreateIndex create =
                        (Command.CreateIndex) Parser.parse("CREATE INDEX i ON c " + indexKeys.get());
                List<IndexShape.Key> keys = create.keys().stream()
                        .map(key -> new IndexShape.Key(new Path(key.names()), key.descending()))
                        .toList();
                IndexShape shape = new IndexShape(collection, "i" + i, keys, random.nextInt(5) > 0);
                whole.createIndex(shape);
                copy.createIndex(shape);
            }
            return readable;
        }

        private static void insert(OracleDatabase database, String collection, List<Value.Struct> documents) {
            Value.Struct all = Value.Struct.builder()
                    .put("all", new Value.Array(List.copyOf(documents)))
                    .build();
            Statement insert =
                    Statement.prepare("INSERT INTO " + collection + " DOCUMENTS (:all)", StatementOptions.FLEXIBLE);
            database.transact(target -> insert.execute(target, all, limits()).close());
        }

        Outcome same(String text) {
            Outcome outcome = run(whole, text, access);
            assertThat(outcome).as("seed %d: %s", access.seed(), text).isEqualTo(run(copy, text, access));
            return outcome;
        }

        List<Value.Struct> hidden() {
            return run(whole, "SELECT * FROM c", null).rows().stream()
                    .filter(row -> !access.mayRead("c", DocumentId.of(row.get("_id"))))
                    .toList();
        }

        Outcome run(OracleDatabase database, String text, @Nullable DocumentAccess restriction) {
            try {
                Statement prepared = Statement.prepare(text, options);
                Statement statement = restriction == null ? prepared : prepared.restrictedTo(restriction);
                if (statement.isReadOnly()) {
                    return database.read(source -> outcome(statement.execute(source, OracleStore.ARGUMENTS, limits())));
                }
                List<Outcome> outcomes = new ArrayList<>();
                database.transact(
                        target -> outcomes.add(outcome(statement.execute(target, OracleStore.ARGUMENTS, limits()))));
                return outcomes.getFirst();
            } catch (IbidException failure) {
                return new Outcome(List.of(), List.of(), List.of(), failure.getMessage());
            }
        }

        private static Outcome outcome(Result result) {
            try (result) {
                List<Value.Struct> rows =
                        result.rest().stream().map(ResultRow::value).toList();
                return new Outcome(rows, List.copyOf(result.mutatedIds()), result.warnings(), null);
            }
        }

        private static Limits limits() {
            return Limits.of(NaiveEvaluator.NOW_MS, 1 << 26);
        }

        @Override
        public void close() {
            whole.close();
            copy.close();
        }
    }
}
