package io.ibid.core.query;

import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.query.function.LikePattern;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Expression.Operator;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the criteria of a bound condition. For a conjunction, the criteria of one operand suffice, and the operand
 * whose form suggests the fewest matches is chosen. A disjunction needs the criteria of all its operands. An empty list
 * means that the condition never holds.
 */
final class Criteria {

    private final Function<Expression, @Nullable Value> constants;

    /** Whether a list that is too long for a {@link PredicateIndex} counts as having no indexable form. */
    private final boolean rejectsLongLists;

    private boolean hasRejectedList;

    /** @param constants evaluates an expression that reads no row; returns null if the evaluation fails */
    Criteria(Function<Expression, @Nullable Value> constants) {
        this(constants, true);
    }

    private Criteria(Function<Expression, @Nullable Value> constants, boolean rejectsLongLists) {
        this.constants = constants;
        this.rejectsLongLists = rejectsLongLists;
    }

    /**
     * The {@link #alternatives} of one condition.
     *
     * @param forIndexing without long lists
     * @param onId those that read only the id, with lists of any length
     */
    record Alternatives(List<List<Criterion>> forIndexing, List<List<Criterion>> onId) {
        static final Alternatives NONE = new Alternatives(List.of(), List.of());

        static Alternatives of(Expression condition, Function<Expression, @Nullable Value> constants) {
            Criteria bounded = new Criteria(constants);
            List<List<Criterion>> found = bounded.alternatives(condition);
            List<List<Criterion>> all =
                    bounded.hasRejectedList ? new Criteria(constants, false).alternatives(condition) : found;
            List<List<Criterion>> onId = all.stream()
                    .filter(criteria -> criteria.stream().map(Criterion::path).allMatch(FieldUse::isOfId))
                    .toList();
            return new Alternatives(found, onId.equals(found) ? found : List.copyOf(onId));
        }
    }

    /** Returns the criteria, or null if the condition has no indexable form. */
    @Nullable
    List<Criterion> of(Expression condition) {
        List<Criterion> criteria = switch (condition) {
            case Expression.And and -> ofAll(and.operands());
            case Expression.Or or -> ofAny(or.operands());
            case Expression.Field field -> List.of(new Criterion.OneOf(field.path(), List.of(Value.TRUE)));
            case Expression.Not(int at, Expression.Field field) ->
                List.of(new Criterion.OneOf(field.path(), List.of(Value.FALSE)));
            case Expression.IsNull(int at, Expression.Field field, boolean negated)
            when !negated -> List.of(new Criterion.OneOf(field.path(), List.of(Value.NULL)));
            case Expression.IsMissing(int at, Expression.Field field, boolean negated)
            when !negated -> List.of(new Criterion.OneOf(field.path(), List.of(Value.MISSING)));
            case Expression.Operation operation when operation.operator().isComparison() -> comparison(operation);
            case Expression.InList(int at, Expression.Field field, boolean negated, List<Expression> elements)
            when !negated -> oneOf(field.path(), elements);
            case Expression.InArray(int at, Expression.Field field, boolean negated, Expression array)
            when !negated -> constant(array) instanceof Value.Array list ? oneOf(list.elements(), field.path()) : null;
            case Expression.Between(int at, Expression.Field field, boolean negated, Expression low, Expression high)
            when !negated -> within(field.path(), constant(low), constant(high));
            case Expression.Call call
            when call.arguments().size() == 2 ->
                call(call.name(), call.arguments().getFirst(), call.arguments().getLast());
            case Expression.Match match -> like(match);
            case Expression.Literal(int at, Value value) when !Truth.isTrue(value) -> List.of();
            default -> null;
        };
        return criteria == null || rejectList(criteria.size()) ? null : criteria;
    }

    private boolean rejectList(int length) {
        boolean rejects = rejectsLongLists && QueryThreshold.CONDITION_CRITERIA.isExceededBy(length);
        hasRejectedList |= rejects;
        return rejects;
    }

    /**
     * Returns the result of {@link #of}, followed by the other equalities of a conjunction, each of which would serve
     * as well. The list is empty if there are none.
     */
    List<List<Criterion>> alternatives(Expression condition) {
        List<Expression> operands = condition instanceof Expression.And and ? and.operands() : List.of();
        Stream<List<Criterion>> equalities = operands.stream()
                .flatMap(operand -> Stream.ofNullable(of(operand)))
                .filter(criteria -> criteria.stream().allMatch(Criterion.OneOf.class::isInstance));
        return Stream.concat(Stream.ofNullable(of(condition)), equalities)
                .distinct()
                .toList();
    }

    private @Nullable List<Criterion> ofAll(List<Expression> operands) {
        List<Criterion> best = null;
        Map<Path, Criterion.Within> ranges = new TreeMap<>();
        for (Expression operand : operands) {
            List<Criterion> found = of(operand);
            if (found != null && found.size() == 1 && found.getFirst() instanceof Criterion.Within range) {
                ranges.merge(range.path(), range, Criteria::both);
            }
            if (found != null && (best == null || cost(found) < cost(best))) {
                best = found;
            }
        }
        for (Criterion.Within range : ranges.values()) {
            if (best == null || cost(List.of(range)) <= cost(best)) {
                best = List.of(range);
            }
        }
        return best;
    }

    private static Criterion.Within both(Criterion.Within a, Criterion.Within b) {
        Value low =
                a.low() == null || (b.low() != null && ValueOrder.compare(b.low(), a.low()) > 0) ? b.low() : a.low();
        Value high = a.high() == null || (b.high() != null && ValueOrder.compare(b.high(), a.high()) < 0)
                ? b.high()
                : a.high();
        return new Criterion.Within(a.path(), low, high);
    }

    private @Nullable List<Criterion> ofAny(List<Expression> operands) {
        List<Criterion> all = new ArrayList<>();
        for (Expression operand : operands) {
            List<Criterion> found = of(operand);
            if (found == null) {
                return null;
            }
            all.addAll(found);
        }
        return all;
    }

    private @Nullable List<Criterion> comparison(Expression.Operation operation) {
        if (operation.left() instanceof Expression.Field field) {
            return comparison(field.path(), operation.operator(), operation.right());
        }
        return operation.right() instanceof Expression.Field field
                ? comparison(field.path(), mirrored(operation.operator()), operation.left())
                : null;
    }

    private @Nullable List<Criterion> comparison(Path path, Operator operator, Expression other) {
        if (operator == Operator.NOT_EQUAL) {
            return null;
        }
        Value value = constant(other);
        if (value == null) {
            return null;
        }
        if (Truth.isAbsent(value)) {
            return List.of();
        }
        return switch (operator) {
            case EQUAL -> List.of(new Criterion.OneOf(path, List.of(value)));
            case LESS, LESS_EQUAL -> List.of(range(path, null, value));
            default -> List.of(range(path, value, null));
        };
    }

    /** Handles the functions for lists and prefixes of the legacy language, in which most permissions are written. */
    private @Nullable List<Criterion> call(String name, Expression first, Expression second) {
        if (name.equalsIgnoreCase("array_contains")
                && second instanceof Expression.Field field
                && constant(first) instanceof Value.Array list) {
            return oneOf(list.elements(), field.path());
        }
        if (name.equalsIgnoreCase("starts_with")
                && first instanceof Expression.Field field
                && constant(second) instanceof Value.Text prefix) {
            return startingWith(field.path(), prefix.value());
        }
        return null;
    }

    /** Handles a prefix of the id or of one of its fields, by which permissions often name a tenant. */
    private @Nullable List<Criterion> like(Expression.Match match) {
        if (match.kind() == Expression.MatchKind.LIKE
                && !match.negated()
                && match.escape() == null
                && match.operand() instanceof Expression.Field field
                && FieldUse.isOfId(field.path())
                && constant(match.pattern()) instanceof Value.Text(String text)) {
            LikePattern pattern = LikePattern.compile(text, '\\', false);
            String prefix = pattern == null ? "" : pattern.beginning().text();
            return prefix.isEmpty() ? null : startingWith(field.path(), prefix);
        }
        return null;
    }

    private static List<Criterion> startingWith(Path path, String prefix) {
        String after = new LikePattern.Beginning(prefix, false, true).after();
        return List.of(new Criterion.Within(path, Value.of(prefix), after == null ? null : Value.of(after)));
    }

    private static Operator mirrored(Operator operator) {
        return switch (operator) {
            case LESS -> Operator.GREATER;
            case LESS_EQUAL -> Operator.GREATER_EQUAL;
            case GREATER -> Operator.LESS;
            case GREATER_EQUAL -> Operator.LESS_EQUAL;
            default -> operator;
        };
    }

    private @Nullable List<Criterion> oneOf(Path path, List<Expression> elements) {
        List<Value> values = new ArrayList<>();
        for (Expression element : elements) {
            Value value = constant(element);
            if (value == null) {
                return null;
            }
            values.add(value);
        }
        return oneOf(values, path);
    }

    private @Nullable List<Criterion> oneOf(List<Value> values, Path path) {
        List<Value> possible =
                values.stream().filter(value -> !Truth.isAbsent(value)).toList();
        if (rejectList(possible.size())) {
            return null;
        }
        return possible.isEmpty() ? List.of() : List.of(new Criterion.OneOf(path, possible));
    }

    private static @Nullable List<Criterion> within(Path path, @Nullable Value low, @Nullable Value high) {
        if (low == null || high == null) {
            return null;
        }
        return Truth.isAbsent(low) || Truth.isAbsent(high) ? List.of() : List.of(range(path, low, high));
    }

    /** Includes the dates of other offsets whose text lies beyond a bound. */
    private static Criterion range(Path path, @Nullable Value low, @Nullable Value high) {
        return new Criterion.Within(
                path,
                low != null && DateOrder.isZoned(low) ? DateOrder.textBefore(low) : low,
                high != null && DateOrder.isZoned(high) ? DateOrder.textAfter(high) : high);
    }

    private @Nullable Value constant(Expression expression) {
        return Compiler.isRowIndependent(expression) ? constants.apply(expression) : null;
    }

    /**
     * Estimates how many documents meet the criteria: few have a given string or number, and half have a given boolean.
     */
    private static long cost(List<Criterion> criteria) {
        long cost = 0;
        for (Criterion criterion : criteria) {
            cost += switch (criterion) {
                case Criterion.OneOf(Path path, List<Value> values) -> {
                    long each = path.key(0).equals("_id") && path.depth() == 1 ? 1 : 2;
                    long sum = 0;
                    for (Value value : values) {
                        sum += value instanceof Value.Bool || Truth.isAbsent(value) ? 4096 : each;
                    }
                    yield sum;
                }
                case Criterion.Within within -> within.low() == null || within.high() == null ? 2048 : 512;
            };
        }
        return cost;
    }
}
