package io.ibid.core.query.expression;

import io.ibid.core.query.function.Truth;
import io.ibid.core.value.Value;

/** An expression that reads only arguments, so that one execution evaluates it once, however many rows it tests. */
record EvaluatedOnce(Evaluator inner, int cache) implements Evaluator {
    @Override
    public Value evaluate(Scope scope) {
        boolean isCached = cache < scope.caches.length; // the scope in which constants are folded has no caches
        if (isCached && scope.caches[cache] instanceof Value known) {
            return scope.visit(known);
        }
        Value value = inner.evaluate(scope);
        if (isCached && !Truth.isMissing(value)) { // a wrong type must be counted for each row
            scope.caches[cache] = value;
        }
        return value;
    }
}
