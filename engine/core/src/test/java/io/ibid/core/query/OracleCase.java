package io.ibid.core.query;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One generated SELECT over a generated store, with the naive evaluator's result. */
final class OracleCase {
    static final int CASES_PER_STORE = 50;

    private final long seed;
    private final MapStore store;
    private final String text;
    private final StatementOptions options;
    private final Command.Select command;
    private final SelectCases writer;
    private @Nullable Plan executed;

    private OracleCase(long seed, MapStore store, Function<SelectCases, String> statement) {
        this.seed = seed;
        this.store = store;
        writer = new SelectCases(seed);
        text = statement.apply(writer);
        options = seed % 4 == 2 ? StatementOptions.STRICT : StatementOptions.FLEXIBLE;
        command = (Command.Select) Parser.parse(text);
    }

    /** Returns the cases of these seeds. A few consecutive cases share a store. */
    static Iterable<OracleCase> all(long from, long to) {
        return cases(from, to, OracleCase::filled, SelectCases::select);
    }

    /**
     * Returns cases that select several values of an index's first key in the order of the next, so that spans must be
     * merged.
     */
    static Iterable<OracleCase> merging(long from, long to) {
        return cases(from, to, OracleCase::filledForMerging, SelectCases::merging);
    }

    /** Returns cases with a lone MIN or MAX. */
    static Iterable<OracleCase> extremes(long from, long to) {
        return cases(from, to, OracleCase::filled, SelectCases::extreme);
    }

    private static Iterable<OracleCase> cases(
            long from, long to, LongFunction<MapStore> filled, Function<SelectCases, String> statement) {
        return () -> new Iterator<>() {
            private long next = from;
            private MapStore store = filled.apply(from);

            @Override
            public boolean hasNext() {
                return next < to;
            }

            @Override
            public OracleCase next() {
                if (next % CASES_PER_STORE == 0) {
                    store = filled.apply(next);
                }
                return new OracleCase(next++, store, statement);
            }
        };
    }

    private static Dql documents(long seed) {
        Dql dql = new Dql();
        List<Value.Struct> documents = OracleStore.documents(seed);
        documents.forEach(document -> dql.store.put("c", document));
        dql.store.system("c", documents);
        return dql;
    }

    private static MapStore filledForMerging(long seed) {
        Dql dql = documents(seed);
        for (String listed : SelectCases.LISTED) {
            for (String ordered : SelectCases.ORDERED) {
                if (!listed.equals(ordered)) {
                    dql.run("CREATE INDEX " + listed + ordered + " ON c (" + listed + ", " + ordered + ")");
                }
            }
        }
        return dql.store;
    }

    private static MapStore filled(long seed) {
        Dql dql = documents(seed);
        SelectCases keys = new SelectCases(seed);
        int count = new Random(seed).nextInt(7);
        for (int i = 0; i < count; i++) {
            dql.store.schema().includeMissing(!keys.maybe(5));
            dql.run("CREATE INDEX i" + i + " ON c " + keys.indexKeys());
        }
        return dql.store;
    }

    Command.Select command() {
        return command;
    }

    MapStore store() {
        return store;
    }

    SelectCases writer() {
        return writer;
    }

    /** Returns the engine's result. */
    List<Value.Struct> actual() {
        if (seed % 3 == 0) {
            return actual(store, plan -> executed = plan);
        }
        List<Value.Struct> rows = new ArrayList<>();
        try (Result result =
                Statement.prepare(text, options).execute((Source) store, OracleStore.ARGUMENTS, limits())) {
            result.rest().forEach(row -> rows.add(row.value()));
        }
        return rows;
    }

    private static Limits limits() {
        return Limits.of(NaiveEvaluator.NOW_MS, 1 << 26);
    }

    /** The plan, as the engine makes it. */
    Plan plan() {
        return executed != null ? executed : planned().plan(estimating(store));
    }

    /** Gives the planner wrong statistics in every third case, so that every access path is used. */
    private Source estimating(Source source) {
        return seed % 3 == 0 ? new OddEstimates(source, seed) : source;
    }

    /** Returns the engine's result over a source, after an optional change of the plan. */
    List<Value.Struct> actual(Source source, UnaryOperator<Plan> change) {
        Planned planned = planned();
        return planned.rows(source, change.apply(planned.plan(estimating(source))));
    }

    private Planned planned() {
        return Planned.of(text, options, OracleStore.ARGUMENTS, limits());
    }

    /** Returns the correct results, or null if a row cannot be computed, which the engine need not notice. */
    @Nullable
    Answers expected() {
        List<Command.FieldDefinition> definitions =
                command.from() == null ? List.of() : command.from().collection().definitions();
        boolean dual = command.from() == null
                || "dual".equals(command.from().collection().name());
        List<Value.Struct> documents = dual
                ? List.of(Value.Struct.builder().put("_id", Value.of("dual")).build())
                : store.documents("c").values().stream()
                        .map(document -> NaiveTyping.visible(document, definitions, options.strict()))
                        .toList();
        try {
            return new NaiveSelect(command, OracleStore.ARGUMENTS).answer(documents);
        } catch (NaiveFunctions.Refusal failed) {
            return null;
        }
    }

    @Override
    public String toString() {
        return "seed " + seed + (options.strict() ? " strict: " : ": ") + text.replaceAll("\\s+", " ") + " over "
                + store.indexes().of("c").stream().map(IndexShape::toString).toList();
    }
}
