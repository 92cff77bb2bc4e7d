package io.ibid.core.query;

import io.ibid.core.query.expression.ClockTimes;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/** The parameter that stands for {@code clock()} in a {@link ColumnQuery}, so that the time is one more argument. */
record ClockParameter(String name) {
    private static final int CLOCK_ARGUMENTS = 2;

    Expression replaceCalls(Expression written) {
        Expression node = Trees.mapChildren(written, this::replaceCalls);
        if (!(node instanceof Expression.Call call
                && call.name().equalsIgnoreCase("clock")
                && call.arguments().size() <= CLOCK_ARGUMENTS)) {
            return node;
        }
        Expression time = new Expression.Parameter(call.at(), name);
        if (call.arguments().isEmpty()) {
            return time;
        }
        // date_add ends with the same optional arguments as clock.
        List<Expression> arguments = new ArrayList<>(
                List.of(time, new Expression.Literal(0, Value.of("second")), new Expression.Literal(0, Value.of(0))));
        arguments.addAll(call.arguments());
        return new Expression.Call(call.at(), "date_add", arguments);
    }

    boolean isIn(Expression expression) {
        return Trees.any(
                expression,
                node -> node instanceof Expression.Parameter parameter
                        && parameter.name().equals(name));
    }

    /** Returns the times that derive from the clock, or from the time of the login. */
    ClockTimes times() {
        return new ClockTimes(List.of(name, ColumnQuery.LOGIN_TIME));
    }

    /** Returns whether the expression reads the clock, or the time of the login. */
    boolean readsAnyTime(Expression expression) {
        return isIn(expression) || new ClockParameter(ColumnQuery.LOGIN_TIME).isIn(expression);
    }

    /** Replaces each test of a time by the constant that favours this outcome of the condition. */
    Expression assume(Expression condition, boolean outcome) {
        if (condition instanceof Expression.And || condition instanceof Expression.Or) {
            return Trees.mapChildren(condition, operand -> assume(operand, outcome));
        }
        if (condition instanceof Expression.Not) {
            return Trees.mapChildren(condition, operand -> assume(operand, !outcome));
        }
        return readsAnyTime(condition) ? new Expression.Literal(condition.at(), Value.of(outcome)) : condition;
    }
}
