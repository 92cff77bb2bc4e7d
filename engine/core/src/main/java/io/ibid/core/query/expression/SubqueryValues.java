package io.ibid.core.query.expression;

import io.ibid.core.value.Value;
import java.util.List;

/** Runs the subqueries of one execution for its expressions. */
public interface SubqueryValues {
    /** For a statement without subqueries. */
    SubqueryValues NONE = (index, arguments) -> {
        throw new AssertionError("a subquery outside an execution");
    };

    /** Returns the value of the subquery at this position, for these values of the enclosing statement. */
    Value valueOf(int index, List<Value> arguments);
}
