package io.ibid.core.query;

import io.ibid.core.query.access.Access;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.access.RowRequirements;
import io.ibid.core.query.access.Selection;
import io.ibid.core.query.cursor.Cursor;
import io.ibid.core.query.cursor.Cursors;
import io.ibid.core.query.cursor.Identifiers;
import io.ibid.core.query.cursor.Profiler;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.execution.Subqueries;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Evaluator;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.expression.SubqueryValues;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates an observed query that has {@link LiveLookups} on one snapshot, and reports the lookups of each outer
 * document. One thread. Each call may block, and may throw the error that running the query would throw.
 */
public final class LiveEvaluation implements AutoCloseable {
    private final Statement statement;
    private final Selection selection;
    private final LiveLookups lookups;
    private final Source source;
    private final Scope scope;
    private final Scope keyScope;
    private final SubqueryValues subqueries;
    private final Constants constants;
    private final BiConsumer<DocumentId, Long> onLookup;

    /** Whether a correlated subquery has run for no document, as it does in a loop over a parameter. */
    private boolean hasUnreportedLookup;

    /** The values that all rows depend on. The evaluations of one kept result share them. */
    public static final class Constants {
        /** The values of the uncorrelated subqueries that have run, by their positions. */
        private final Map<Integer, Value> values = new TreeMap<>();

        /** The ids that the query names, or null if it names none. */
        private @Nullable Set<DocumentId> ids;

        private long bytes;

        /** Estimates the heap size. */
        public long bytes() {
            return bytes;
        }
    }

    /** @param keys the values of the ORDER BY keys */
    public record EvaluatedRow(DocumentId id, List<Value> keys, ResultRow row) {}

    public LiveEvaluation(
            LiveSelect select,
            Source snapshot,
            Limits limits,
            Constants constants,
            BiConsumer<DocumentId, Long> onLookup) {
        this.constants = constants;
        this.onLookup = onLookup;
        statement = select.statement();
        selection = statement.selection();
        lookups = Objects.requireNonNull(select.lookups());
        source = statement.restricted(snapshot, limits);
        scope = statement.scopeWithoutWarnings(select.arguments(), limits);
        keyScope = scope.silent();
        subqueries = Subqueries.attach(statement.subqueries(), () -> source, scope, statement.text(), false);
        scope.subqueries = this::valueOf;
    }

    private Value valueOf(int index, List<Value> arguments) {
        if (arguments.isEmpty()) {
            return constants.values.computeIfAbsent(index, unused -> {
                Value value = subqueries.valueOf(index, arguments);
                constants.bytes += Sizes.of(value);
                return value;
            });
        }
        Row document = scope.rows[0];
        if (document == null) {
            hasUnreportedLookup = true;
        } else {
            DocumentId id = document.documentId();
            keyScope.outerValues = arguments;
            lookups.forEachOfRun(index, keyScope, lookup -> onLookup.accept(id, lookup));
        }
        return subqueries.valueOf(index, arguments);
    }

    /** Runs the uncorrelated subqueries that have made one of these lookups, and returns whether a value has changed. */
    public boolean hasChangedConstant(Set<Long> changed) {
        return constants.values.entrySet().stream()
                .anyMatch(kept -> changed.contains(LiveLookups.ofUncorrelated(kept.getKey()))
                        && !kept.getValue().equals(subqueries.valueOf(kept.getKey(), List.of())));
    }

    /**
     * Passes the first rows of the result to a visitor, in any order, until that returns false.
     *
     * @param rows how many are needed; {@link Long#MAX_VALUE} for all
     * @return whether all of them were visited
     */
    public boolean scan(long rows, Predicate<EvaluatedRow> visitor) {
        Plan.Ids ids = selection.access().ids();
        if (ids != null) {
            constants.ids = new TreeSet<>(Identifiers.withoutWarnings(ids, scope));
            constants.ids.forEach(id -> constants.bytes += 2 * Sizes.OBJECT + Sizes.of(id.value()));
        }
        Plan plan = firstDocuments(rows).plan(source, scope);
        try (Cursor cursor = new Cursors(source, scope, statement.text(), new Profiler(null)).open(plan)) {
            while (cursor.next()) {
                if (!visitor.test(current())) {
                    return false;
                }
            }
        }
        return true;
    }

    private Selection firstDocuments(long rows) {
        List<Plan.SortKey> keys = new ArrayList<>();
        Compiled limit = null;
        Plan.Ranking ranking = null;
        if (rows != Long.MAX_VALUE) {
            Evaluator id = current -> Objects.requireNonNull(current.rows[0]).id();
            keys.addAll(selection.sortKeys());
            keys.add(new Plan.SortKey(new Compiled(new Expression.Field(0, 0, Term.ID), id), false));
            limit = new Compiled(new Expression.Literal(0, Value.of(rows)), new Evaluator.Constant(Value.of(rows)));
            ranking = selection.requirements().ranking();
        }
        Plan.Bounds bounds = new Plan.Bounds(limit, null);
        RowRequirements whole = new RowRequirements(
                RowRequirements.order(keys, 0), FieldUse.WHOLE, bounds, new TreeSet<>(), ranking, false);
        return new Selection(selection.access(), whole, List.of(), null, null, null, false, keys, bounds, null);
    }

    /** Returns the row of one document, or null if it has none. The constants must have been through a {@link #scan}. */
    public @Nullable EvaluatedRow evaluate(DocumentId id) {
        scope.limits.check();
        Access access = selection.access();
        Row document = constants.ids != null && !constants.ids.contains(id)
                ? null
                : source.find(access.term().collection(), id, access.term().typing());
        scope.rows[0] = document;
        return document != null
                        && access.conditions().stream()
                                .allMatch(condition -> condition.test().holds(scope))
                        && scope.admits(document, document.violation())
                ? current()
                : null;
    }

    private EvaluatedRow current() {
        return new EvaluatedRow(
                Objects.requireNonNull(scope.rows[0]).documentId(),
                selection.sortKeys().stream()
                        .map(key -> key.key().evaluate(scope))
                        .toList(),
                Objects.requireNonNull(selection.projector()).project(scope));
    }

    /** Returns whether the rows so far can be kept. Only a run of the query gives its exact warnings. */
    public boolean canBeKept() {
        return !hasUnreportedLookup && !scope.hasWarnings();
    }

    @Override
    public void close() {
        keyScope.releaseMemory();
        scope.releaseMemory();
    }
}
