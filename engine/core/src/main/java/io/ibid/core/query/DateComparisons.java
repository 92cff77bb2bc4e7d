package io.ibid.core.query;

import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Expression.Operator;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Spells out in a subscription that dates with different offsets compare by their time. Its canonical text compares
 * strings by their text on peers of all releases, so all of them then select what a statement selects.
 */
final class DateComparisons {
    private final Function<Expression, @Nullable Value> constants;

    /** @param constants evaluates an expression that reads no row; returns null if the evaluation fails */
    DateComparisons(Function<Expression, @Nullable Value> constants) {
        this.constants = constants;
    }

    /** Returns an equal condition if it orders no dates, or spells them out already. */
    Expression spelledOut(Expression node) {
        return switch (node) {
            case Expression.Operation order
            when isOrder(order.operator()) && mayOrderDates(order.left(), order.right()) ->
                byTime(order.operator(), order.left(), order.right());
            case Expression.Between(int at, Expression operand, boolean negated, Expression low, Expression high)
            when mayOrderDates(operand, low) || mayOrderDates(operand, high) -> {
                Expression within = spelledOut(new Expression.And(
                        at,
                        List.of(
                                new Expression.Operation(at, Operator.GREATER_EQUAL, operand, low),
                                new Expression.Operation(at, Operator.LESS_EQUAL, operand, high))));
                yield negated ? new Expression.Not(at, within) : within;
            }
            case Expression.Case choice when isSpelledOut(choice) -> node;
            default -> Trees.mapChildren(node, this::spelledOut);
        };
    }

    private static boolean isOrder(Operator operator) {
        return operator.isComparison() && operator != Operator.EQUAL && operator != Operator.NOT_EQUAL;
    }

    private boolean mayOrderDates(Expression a, Expression b) {
        return date(a) != null || date(b) != null || (mayBeStoredDate(a) && mayBeStoredDate(b));
    }

    /** An operand with an order of its own is left out, because each level would multiply the size of the text. */
    private static boolean mayBeStoredDate(Expression operand) {
        return !Compiler.isRowIndependent(operand)
                && !Trees.any(
                        operand,
                        node -> node instanceof Expression.Between
                                || (node instanceof Expression.Operation inner && isOrder(inner.operator())));
    }

    private @Nullable Value date(Expression operand) {
        Value value = Compiler.isRowIndependent(operand) ? constants.apply(operand) : null;
        return value != null && DateOrder.isZoned(value) ? value : null;
    }

    private static boolean isSpelledOut(Expression.Case choice) {
        return choice.branches().getFirst().result() instanceof Expression.Operation order
                && order.left() instanceof Expression.Call call
                && call.name().equalsIgnoreCase("date_cast");
    }

    /** Begins with a bound of the text if there is one, which indexes can use. */
    private Expression byTime(Operator operator, Expression a, Expression b) {
        int at = a.at();
        Expression offsetsDiffer = new Expression.And(
                at,
                List.of(
                        call("is_string", a),
                        call("is_string", b),
                        new Expression.Operation(at, Operator.NOT_EQUAL, call("tz_offset", a), call("tz_offset", b))));
        Expression ofTimes = new Expression.Operation(at, operator, call("date_cast", a), call("date_cast", b));
        Expression exact = new Expression.Case(
                at,
                null,
                List.of(new Expression.When(offsetsDiffer, ofTimes)),
                new Expression.Operation(at, operator, a, b));
        boolean isLess = operator == Operator.LESS || operator == Operator.LESS_EQUAL;
        Value right = date(b);
        Value date = right == null ? date(a) : right;
        if (date == null) {
            return exact;
        }
        Expression other = right == null ? b : a;
        Expression bound = isLess == (right != null)
                ? new Expression.Operation(
                        at, Operator.LESS, other, new Expression.Literal(at, DateOrder.textAfter(date)))
                : new Expression.Operation(
                        at, Operator.GREATER, other, new Expression.Literal(at, DateOrder.textBefore(date)));
        return new Expression.And(at, List.of(bound, exact));
    }

    private static Expression call(String function, Expression argument) {
        return new Expression.Call(argument.at(), function, List.of(argument));
    }
}
