package io.ibid.core.query.preparation;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Printer;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The keys and aggregates of a grouped SELECT. Documents are not available above a grouping, so every expression there
 * is rewritten: an expression that equals a key becomes that key, and an aggregate becomes its value. If a field
 * remains, the statement is invalid.
 */
public final class Grouping {
    private final String text;
    private final Compiler compiler;
    private final List<String> aliases;
    private final List<Compiled> keys = new ArrayList<>();
    private final Map<String, Integer> keysByPrint = new LinkedHashMap<>();
    private final List<Plan.Aggregation> aggregations = new ArrayList<>();
    private final Map<String, Integer> aggregationsByPrint = new LinkedHashMap<>();

    /** @param aliases the aliases of the FROM terms, by number */
    Grouping(String text, Compiler compiler, List<String> aliases, List<Expression> boundKeys) {
        this.text = text;
        this.compiler = compiler;
        this.aliases = aliases;
        for (Expression key : boundKeys) {
            if (keysByPrint.putIfAbsent(Printer.print(key, aliases), keys.size()) == null) {
                keys.add(new Compiled(key, compiler.compile(key)));
            }
        }
    }

    /** Returns whether an expression contains an aggregate. */
    public static boolean isAggregate(Expression expression) {
        return Trees.any(expression, node -> node instanceof Expression.Aggregate);
    }

    List<Compiled> keys() {
        return keys;
    }

    List<Plan.Aggregation> aggregations() {
        return aggregations;
    }

    /**
     * Rewrites a bound expression in terms of keys and aggregates. The complaint is the error for one that depends on
     * anything else.
     */
    Expression rewrite(Expression bound, String errorText) {
        if (!keys.isEmpty()) {
            Integer key = keysByPrint.get(Printer.print(bound, aliases));
            if (key != null) {
                return new Expression.GroupKey(bound.at(), key);
            }
        }
        return switch (bound) {
            case Expression.Aggregate aggregate -> {
                Integer known = aggregationsByPrint.get(Printer.print(aggregate, aliases));
                yield new Expression.AggregateValue(aggregate.at(), known == null ? add(aggregate) : known);
            }
            case Expression.Field field ->
                partOfKey(
                        field,
                        field.path(),
                        errorText,
                        leading -> leading.depth() == 0
                                ? new Expression.WholeDocument(field.at(), field.term())
                                : new Expression.Field(field.at(), field.term(), leading));
            case Expression.Unqualified field ->
                partOfKey(
                        field,
                        field.path(),
                        errorText,
                        leading -> new Expression.Unqualified(field.at(), field.terms(), leading));
            case Expression.WholeDocument document -> throw error(errorText, document);
            default -> Trees.mapChildren(bound, child -> rewrite(child, errorText));
        };
    }

    /**
     * Rewrites a field inside a key, as the longest prefix of its path that is a key, followed by the remaining
     * members.
     */
    private Expression partOfKey(Expression field, Path path, String errorText, Function<Path, Expression> beginning) {
        for (int depth = path.depth() - 1; depth >= 0; depth--) {
            Integer key = keysByPrint.get(
                    Printer.print(beginning.apply(new Path(path.keys().subList(0, depth))), aliases));
            if (key != null) {
                Expression part = new Expression.GroupKey(field.at(), key);
                for (String name : path.keys().subList(depth, path.depth())) {
                    part = new Expression.Member(field.at(), part, name);
                }
                return part;
            }
        }
        throw error(errorText, field);
    }

    private int add(Expression.Aggregate aggregate) {
        Expression operand = aggregate.operand();
        Compiled compiled = operand == null ? null : new Compiled(operand, compiler.compile(operand));
        aggregationsByPrint.put(Printer.print(aggregate, aliases), aggregations.size());
        List<Plan.SortKey> order = new ArrayList<>();
        for (Command.OrderTerm term : aggregate.order()) {
            order.add(new Plan.SortKey(new Compiled(term.key(), compiler.compile(term.key())), term.descending()));
        }
        aggregations.add(new Plan.Aggregation(aggregate.kind(), aggregate.distinct(), compiled, order));
        return aggregations.size() - 1;
    }

    private QueryException error(String errorText, Expression at) {
        return QueryException.at(ErrorCode.QUERY_EVALUATION, errorText, text, at.at());
    }

    /** Returns whether all aggregates are {@code COUNT(*)} without keys, so that the number of documents suffices. */
    boolean isCountOnly() {
        return keys.isEmpty()
                && aggregations.stream()
                        .allMatch(aggregation -> aggregation.operand() == null && !aggregation.distinct());
    }

    /** Returns the order that begins with the result of a lone MIN or MAX of a field, and null for other groupings. */
    Plan.@Nullable SortKey orderOfExtreme() {
        if (!keys.isEmpty() || aggregations.size() != 1) {
            return null;
        }
        Plan.Aggregation only = aggregations.getFirst();
        Compiled operand = only.operand();
        boolean isMax = only.kind() == Expression.AggregateKind.MAX;
        return (isMax || only.kind() == Expression.AggregateKind.MIN)
                        && !only.distinct()
                        && operand != null
                        && operand.expression() instanceof Expression.Field
                ? new Plan.SortKey(operand, isMax)
                : null;
    }
}
