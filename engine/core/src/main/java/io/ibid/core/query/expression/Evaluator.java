package io.ibid.core.query.expression;

import io.ibid.core.query.function.Truth;
import io.ibid.core.value.Value;

/** A compiled expression. Immutable; all state is in the scope. */
public interface Evaluator {

    Value evaluate(Scope scope);

    /**
     * Returns whether the value is exactly TRUE. For a condition this is cheaper than evaluating, because logic can
     * stop early.
     */
    default boolean holds(Scope scope) {
        return Truth.isTrue(evaluate(scope));
    }

    /** An expression whose value is known. */
    record Constant(Value value) implements Evaluator {
        @Override
        public Value evaluate(Scope scope) {
            return value;
        }
    }
}
