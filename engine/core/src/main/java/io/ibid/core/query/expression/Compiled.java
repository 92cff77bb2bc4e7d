package io.ibid.core.query.expression;

import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Value;

/** A bound expression with its compiled form. A plan shows the expression, and runs the evaluator. */
public record Compiled(Expression expression, Evaluator evaluator) {

    public Value evaluate(Scope scope) {
        return evaluator.evaluate(scope);
    }

    public boolean holds(Scope scope) {
        return evaluator.holds(scope);
    }

    /** Returns the expression's offset in the statement. */
    public int at() {
        return expression.at();
    }
}
