package io.ibid.core.query.expression;

import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Value;

/** A bound expression and what it was compiled to; a plan keeps both, one to be shown and one to be run. */
public record Compiled(Expression expression, Evaluator evaluator) {

    public Value evaluate(Scope scope) {
        return evaluator.evaluate(scope);
    }

    public boolean holds(Scope scope) {
        return evaluator.holds(scope);
    }

    /** Where it stands in the statement. */
    public int at() {
        return expression.at();
    }
}
