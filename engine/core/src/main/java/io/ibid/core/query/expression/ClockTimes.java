package io.ibid.core.query.expression;

import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Expression.Operator;
import java.util.List;
import java.util.Locale;

/**
 * Recognizes the expressions whose value is a date that derives from the clock, such as {@code clock() - 60000}. The
 * year of the clock, or its time in seconds, is no such date.
 *
 * @param parameters the parameters whose arguments are times of the clock
 */
public record ClockTimes(List<String> parameters) {
    /** Only {@code clock()} reads the clock. */
    public static final ClockTimes CALLED = new ClockTimes(List.of());

    public boolean includes(Expression expression) {
        return switch (expression) {
            case Expression.Parameter parameter -> parameters.contains(parameter.name());
            case Expression.Operation sum
            when sum.operator() == Operator.ADD -> includes(sum.left()) || includes(sum.right());
            case Expression.Operation difference
            when difference.operator() == Operator.SUBTRACT ->
                includes(difference.left()) && !includes(difference.right());
            case Expression.Call call ->
                switch (call.name().toLowerCase(Locale.ROOT)) {
                    case "clock" -> true;
                    case "date_add", "date_sub", "date_trunc", "date_format", "date_cast" ->
                        !call.arguments().isEmpty() && includes(call.arguments().getFirst());
                    case "coalesce", "ifmissing", "ifmissingornull", "least", "greatest" ->
                        includesAny(call.arguments());
                    default -> false;
                };
            default -> false;
        };
    }

    public boolean includesAny(List<Expression> expressions) {
        for (Expression expression : expressions) {
            if (includes(expression)) {
                return true;
            }
        }
        return false;
    }
}
