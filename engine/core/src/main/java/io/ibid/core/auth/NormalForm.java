package io.ibid.core.auth;

import static io.ibid.core.threshold.TransportThreshold.SUMMARY_RULE_TERMS;

import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Printer;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Rewrites a permission rule in disjunctive normal form: as a union of {@link IdSet}s. So
 * {@code _id.shop IN ['north', 'south']} is seen to include {@code _id.shop = 'north'}. It understands AND, OR,
 * equality, lists and prefixes; any other part is an opaque term.
 */
final class NormalForm {

    private NormalForm() {}

    static List<IdSet> of(Expression rule) {
        return switch (rule) {
            case Expression.Or or ->
                or.operands().stream().flatMap(operand -> of(operand).stream()).toList();
            case Expression.And and -> conjunction(and);
            case Expression.Operation operation
            when operation.operator() == Expression.Operator.EQUAL ->
                operation.left() instanceof Expression.Literal
                        ? oneOf(rule, operation.right(), List.of(operation.left()))
                        : oneOf(rule, operation.left(), List.of(operation.right()));
            case Expression.InList in when !in.negated() -> oneOf(rule, in.operand(), in.elements());
            case Expression.InArray in
            when !in.negated() && in.array() instanceof Expression.ArrayLiteral array ->
                oneOf(rule, in.operand(), array.elements());
            case Expression.Call call when call.arguments().size() == 2 -> call(call);
            case Expression.Literal literal when literal.value().equals(Value.FALSE) -> List.of();
            default -> opaque(rule);
        };
    }

    private static List<IdSet> opaque(Expression rule) {
        return List.of(IdSet.opaque(Printer.print(rule)));
    }

    private static List<IdSet> conjunction(Expression.And rule) {
        List<IdSet> product = List.of(IdSet.ALL);
        for (Expression operand : rule.operands()) {
            List<IdSet> factor = of(operand);
            if (SUMMARY_RULE_TERMS.isExceededBy((long) product.size() * factor.size())) {
                return opaque(rule);
            }
            product = product.stream()
                    .flatMap(ids -> factor.stream()
                            .filter(other -> !ids.isDisjointFrom(other))
                            .map(ids::intersection))
                    .toList();
        }
        return product;
    }

    /**
     * Returns the ids whose field equals one of the candidates. The rule stays opaque unless all are strings or
     * integers, since only those have one spelling for each value.
     */
    private static List<IdSet> oneOf(Expression rule, Expression field, List<Expression> candidates) {
        List<Value> values = candidates.stream()
                .map(candidate -> candidate instanceof Expression.Literal literal ? literal.value() : Value.MISSING)
                .toList();
        if (!values.stream().allMatch(value -> value instanceof Value.Text || value instanceof Value.Int)) {
            return opaque(rule);
        }
        return values.stream()
                .map(value -> IdSet.equality(Printer.print(field), Json.write(value)))
                .toList();
    }

    private static List<IdSet> call(Expression.Call rule) {
        String name = rule.name().toLowerCase(Locale.ROOT);
        Expression first = rule.arguments().getFirst();
        Expression second = rule.arguments().getLast();
        if (name.equals("array_contains") && first instanceof Expression.ArrayLiteral array) {
            return oneOf(rule, second, array.elements());
        }
        if (name.equals("starts_with")
                && second instanceof Expression.Literal literal
                && literal.value() instanceof Value.Text(String prefix)) {
            return List.of(prefix(Printer.print(first), prefix));
        }
        return opaque(rule);
    }

    /**
     * Returns the ids whose field has the prefix. A prefix such as {@code north/17/} fixes the part of the field up to
     * each of its separators, and so is a conjunction of equalities.
     */
    private static IdSet prefix(String field, String prefix) {
        int[] ends = IntStream.rangeClosed(1, prefix.length())
                .filter(end -> !Character.isLetterOrDigit(prefix.charAt(end - 1)))
                .limit(SUMMARY_RULE_TERMS.value())
                .toArray();
        boolean endsAtSeparator = ends.length > 0 && ends[ends.length - 1] == prefix.length();
        IdSet ids = endsAtSeparator ? IdSet.ALL : IdSet.opaque(field + " starts with " + prefix);
        for (int part = 0; part < ends.length; part++) {
            ids = ids.intersection(IdSet.equality(field + " up to separator " + part, prefix.substring(0, ends[part])));
        }
        return ids;
    }
}
