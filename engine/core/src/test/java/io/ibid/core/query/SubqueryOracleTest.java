package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.DocumentAccess;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.store.OracleDatabase;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares subqueries on the real store with the naive evaluator, with random indexes and read permissions. */
@Tag("slow")
class SubqueryOracleTest {
    static final List<String> COVERED =
            List.of("Subquery", "Subquery.kind EXISTS", "Subquery.kind IN", "Subquery.kind SCALAR");

    private static final int STORES = Boolean.getBoolean("ibid.long") ? 1_000 : 20;
    private static final int QUERIES = 20;
    private static final int MUTATIONS = 4;

    /** A mutation must fail if a name without an alias occurs only in an outer collection, or a link nowhere. */
    private static final Pattern FORGOTTEN_ALIAS = Pattern.compile(
            "no document of (?<own>[ce]) has the field (?<field>[a-z_.]+)(, but one of (?<outer>[ce]) has|\\. If)");

    private final Coverage coverage = new Coverage();

    @Test
    void engine_and_oracle_agree() {
        for (int seed = 0; seed < STORES; seed++) {
            SubqueryCases cases = new SubqueryCases(seed);
            try (OracleDatabase database = new OracleDatabase()) {
                fill(database, "c", seed, cases);
                fill(database, "e", seed + STORES, cases);
                for (int i = 0; i < QUERIES; i++) {
                    String query = cases.query();
                    DocumentAccess access = i % 4 == 0 ? new RestrictedOracleTest.SomeIds(seed) : null;
                    check(database, query, query, access);
                    String plan = Json.write(
                            run(database, cases.pick("PROFILE ", "PROFILE ", "EXPLAIN ", "ADVISE ") + query, access)
                                    .getLast());
                    List.of("temporaryIndex", "indexScan", "idScan").stream()
                            .filter(plan::contains)
                            .forEach(coverage::count);
                }
                for (int i = 0; i < MUTATIONS; i++) {
                    SubqueryCases.Mutation mutation = cases.mutation();
                    check(database, mutation.statement(), mutation.query(), null);
                }
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
            }
        }
        coverage.requireEach(COVERED, STORES);
        coverage.requireEach(List.of("temporaryIndex", "indexScan", "idScan", "rows", "changes"), STORES / 2);
    }

    private void check(OracleDatabase database, String statement, String query, @Nullable DocumentAccess access) {
        Map<String, List<Value.Struct>> visible =
                Map.of("c", run(database, "SELECT * FROM c", access), "e", run(database, "SELECT * FROM e", access));
        Command.Select select = (Command.Select) Parser.parse(query);
        Answers expected = new NaiveSubqueries(visible::get, Map.of()).answer(select);
        List<Value.Struct> actual;
        try {
            actual = run(database, statement, access);
        } catch (QueryException refusal) {
            if (!statement.equals(query)
                    && MutationOracleTest.MISTAKE.matcher(refusal.getMessage()).find()) {
                return;
            }
            Matcher reason = FORGOTTEN_ALIAS.matcher(refusal.getMessage());
            if (statement.equals(query) || !reason.find()) {
                throw refusal;
            }
            String holders = "SELECT _id FROM %s WHERE " + reason.group("field") + " IS NOT MISSING";
            assertThat(run(database, holders.formatted(reason.group("own")), access))
                    .isEmpty();
            if (reason.group("outer") != null) {
                assertThat(run(database, holders.formatted(reason.group("outer")), access))
                        .isNotEmpty();
            }
            assertThat(run(database, "SELECT * FROM c", access)).isEqualTo(visible.get("c"));
            return;
        }
        if (!expected.allow(actual)) {
            assertThat(actual).as(statement).isEqualTo(expected.first());
        }
        coverage.add(select);
        if (!actual.isEmpty()) {
            coverage.count(statement.equals(query) ? "rows" : "changes");
        }
    }

    private static void fill(OracleDatabase database, String collection, int seed, SubqueryCases cases) {
        database.transact(target -> OracleStore.documents(seed)
                .forEach(
                        document -> target.insert(collection, document, Typing.FLEXIBLE, Target.Conflict.FAIL, false)));
        for (int i = cases.below(4); i > 0; i--) {
            Command.CreateIndex create = (Command.CreateIndex) Parser.parse("CREATE INDEX i ON c " + cases.indexKeys());
            List<IndexShape.Key> keys = create.keys().stream()
                    .map(key -> new IndexShape.Key(new Path(key.names()), key.descending()))
                    .toList();
            database.createIndex(new IndexShape(collection, "i" + i, keys, !cases.maybe(5)));
        }
    }

    private static List<Value.Struct> run(OracleDatabase database, String text, @Nullable DocumentAccess access) {
        Statement prepared = Statement.prepare(text, StatementOptions.FLEXIBLE);
        Statement statement = access == null ? prepared : prepared.restrictedTo(access);
        Limits limits = Limits.of(0, 1 << 26);
        List<Value.Struct> rows = new ArrayList<>();
        database.transact(target ->
                statement.execute(target, OracleStore.ARGUMENTS, limits).rest().forEach(row -> rows.add(row.value())));
        assertThat(limits.availableBytes()).as("free memory after %s", text).isEqualTo(1 << 26);
        return rows;
    }
}
