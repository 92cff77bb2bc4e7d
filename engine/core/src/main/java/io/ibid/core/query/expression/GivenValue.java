package io.ibid.core.query.expression;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * A value that a mutation calculates from its text and arguments alone, and then stores. It fails if a wrong type makes it
 * MISSING, because the write would succeed without it. A value that reads a document may be MISSING for some of them.
 *
 * @param foldedMisuse the {@link Scope#lastMisuse} among the constants that the compiler has folded
 * @param text the statement
 */
record GivenValue(Evaluator inner, @Nullable String foldedMisuse, String text, int at) implements Evaluator {

    /** Returns whether an expression needs this check. The parts of an object or an array get their own. */
    static boolean isCalculated(Expression expression) {
        return !(expression instanceof Expression.Literal
                        || expression instanceof Expression.Parameter
                        || expression instanceof Expression.ObjectLiteral
                        || expression instanceof Expression.ArrayLiteral)
                && Compiler.isRowIndependent(expression)
                && !Omissions.areAskedFor(expression);
    }

    @Override
    public Value evaluate(Scope scope) {
        scope.lastMisuse = foldedMisuse;
        Value value = inner.evaluate(scope);
        if (scope.lastMisuse != null && Truth.isMissing(value)) {
            throw QueryException.at(
                    ErrorCode.QUERY_EVALUATION,
                    scope.lastMisuse + ", so the write would lack this value. Convert the operand with cast or"
                            + " date_cast, or write ifmissing(value, MISSING) to leave it out",
                    text,
                    at);
        }
        return value;
    }
}
