package io.ibid.core.query.preparation;

import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the part of an expression that has supplied a value: the branch of a CASE that was taken, or the member of an
 * object literal.
 *
 * @param selector the same expression, with the index of each part in the place of that part
 */
public record ValueOrigins(Compiled selector, List<Expression> parts) {

    /** Returns null if the expression has only one part. */
    static @Nullable ValueOrigins of(Expression bound, Preparation preparation) {
        List<Expression> parts = new ArrayList<>();
        Expression selector = numbered(bound, parts);
        return selector instanceof Expression.Literal ? null : new ValueOrigins(preparation.compiled(selector), parts);
    }

    private static Expression numbered(Expression expression, List<Expression> parts) {
        if (expression instanceof Expression.Case choice) {
            List<Expression.When> branches = new ArrayList<>();
            choice.branches()
                    .forEach(when ->
                            branches.add(new Expression.When(when.condition(), numbered(when.result(), parts))));
            Expression otherwise = choice.otherwise() == null ? null : numbered(choice.otherwise(), parts);
            return new Expression.Case(choice.at(), choice.subject(), branches, otherwise);
        }
        if (expression instanceof Expression.ObjectLiteral object) {
            List<Expression.Pair> pairs = new ArrayList<>();
            object.pairs().forEach(pair -> pairs.add(new Expression.Pair(pair.key(), numbered(pair.value(), parts))));
            return new Expression.ObjectLiteral(object.at(), pairs);
        }
        parts.add(expression);
        return new Expression.Literal(expression.at(), Value.of(parts.size() - 1));
    }

    /** Returns the part that supplies the value under these keys for the current row, or null if none does. */
    public @Nullable Expression find(List<String> keys, Scope scope) {
        Value selected = selector.evaluate(scope);
        for (String key : keys) {
            selected = selected instanceof Value.Struct members ? members.get(key) : selected;
        }
        return selected instanceof Value.Int(long index) ? parts.get((int) index) : null;
    }
}
