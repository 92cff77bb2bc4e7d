package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.MistakeCases.Mutation;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.OracleDatabase;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A mutation with a misspelt name, an absent field or an argument of the wrong shape fails, or changes and removes
 * nothing beyond what its correct form does. The cases never misspell the field that is assigned: without a schema, that
 * is a new field.
 */
class GeneratedMistakesTest {
    private static final int STORES = Boolean.getBoolean("ibid.long") ? 300 : 6;
    private static final int PAIRS_PER_STORE = 100;

    /** Ends a transaction without a commit. */
    private static final class Rollback extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_mistake_fails_or_changes_no_more_than_the_correct_form(boolean hasSchema) {
        StatementOptions options = hasSchema
                ? StatementOptions.FLEXIBLE.withSchema(Schemas.parse(MistakeCases.SCHEMA))
                : StatementOptions.FLEXIBLE;
        int failed = 0;
        int effective = 0;
        for (int seed = 0; seed < STORES; seed++) {
            MistakeCases cases = new MistakeCases(seed);
            try (OracleDatabase database = new OracleDatabase()) {
                for (String text : cases.fill()) {
                    database.transact(target -> run(new Mutation(text, Value.Struct.EMPTY), options, target));
                }
                for (int i = 0; i < PAIRS_PER_STORE; i++) {
                    MistakeCases.Pair pair = cases.next();
                    Set<String> allowed = changes(pair.right(), options, database);
                    effective += allowed.isEmpty() ? 0 : 1;
                    try {
                        Set<String> beyond = changes(pair.wrong(), options, database);
                        beyond.removeAll(allowed);
                        assertThat(beyond.stream().limit(3))
                                .as(
                                        "seed %d: %s with %s",
                                        seed,
                                        pair.wrong().text(),
                                        Json.write(pair.wrong().arguments()))
                                .isEmpty();
                    } catch (IbidException refused) {
                        failed++;
                    }
                }
            }
        }
        assertThat(effective).isGreaterThan(STORES * PAIRS_PER_STORE * 3 / 4);
        assertThat(failed).isGreaterThan(STORES * PAIRS_PER_STORE / 3);
    }

    /** Returns an entry for each field that the mutation would change, and another for each value that it would lose. */
    private static Set<String> changes(Mutation mutation, StatementOptions options, OracleDatabase database) {
        Set<String> changes = new TreeSet<>();
        try {
            database.transact(target -> {
                Map<String, Value> before = fields(options, target);
                run(mutation, options, target);
                Map<String, Value> after = fields(options, target);
                Set<String> paths = new TreeSet<>(before.keySet());
                paths.addAll(after.keySet());
                for (String path : paths) {
                    Value now = after.getOrDefault(path, Value.MISSING);
                    if (!now.equals(before.get(path))) {
                        // An array is one field, whatever its elements are.
                        changes.add("changes " + path.replaceFirst("\\[.*", ""));
                        if (before.containsKey(path) && (now.equals(Value.MISSING) || now.equals(Value.NULL))) {
                            changes.add("loses " + path);
                        }
                    }
                }
                throw new Rollback();
            });
        } catch (Rollback expected) {
            return changes;
        }
        throw new AssertionError("committed");
    }

    private static Map<String, Value> fields(StatementOptions options, Target target) {
        Map<String, Value> fields = new TreeMap<>();
        for (String collection : List.of("bills", "jobs")) {
            for (Value.Struct row :
                    run(new Mutation("SELECT * FROM " + collection, Value.Struct.EMPTY), options, target)) {
                addLeaves(Json.write(row.get("_id")), row, fields);
            }
        }
        return fields;
    }

    private static void addLeaves(String path, Value value, Map<String, Value> leaves) {
        if (value instanceof Value.Struct object) {
            for (int i = 0; i < object.size(); i++) {
                addLeaves(path + "." + object.name(i), object.value(i), leaves);
            }
        } else if (value instanceof Value.Array(List<Value> elements)) {
            for (int i = 0; i < elements.size(); i++) {
                addLeaves(path + "[" + i + "]", elements.get(i), leaves);
            }
        } else {
            leaves.put(path, value);
        }
    }

    private static List<Value.Struct> run(Mutation statement, StatementOptions options, Target target) {
        try (Result result = Statement.prepare(statement.text(), options)
                .execute(target, statement.arguments(), Limits.of(0, 1 << 26))) {
            List<Value.Struct> rows = new ArrayList<>();
            result.rest().forEach(row -> rows.add(row.value()));
            return rows;
        }
    }
}
