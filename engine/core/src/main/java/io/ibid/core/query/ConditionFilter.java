package io.ibid.core.query;

import static io.ibid.core.error.ErrorCode.QUERY_PARAMETER;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.expression.ClockTimes;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.expression.Evaluator;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A bound condition on one row. Immutable: each test has its own scope. */
final class ConditionFilter implements RowFilter {
    private final Evaluator condition;
    private final Scope.Layout layout;
    private final List<String> parameterNames;
    private final Value[] parameters;
    private final long extraSteps;

    /** Shared by all tests, so that the list of an IN is sorted once and not for each row. */
    private final @Nullable Object[] caches;

    /** Compiles the condition and binds its arguments, all of which must be present. */
    ConditionFilter(Expression bound, String text, Value.Struct arguments) {
        this(bound, text, arguments, ClockTimes.CALLED);
    }

    ConditionFilter(Expression bound, String text, Value.Struct arguments, ClockTimes times) {
        this(bound, text, arguments, Compiler.forFilter(text, times));
    }

    ConditionFilter(Expression bound, String text, Value.Struct arguments, Compiler compiler) {
        condition = compiler.compile(bound);
        layout = compiler.layout(1);
        caches = new Object[layout.caches()];
        parameters = new Value[compiler.parameters().size()];
        parameterNames = List.copyOf(compiler.parameters().keySet());
        extraSteps = 0;
        int slot = 0;
        for (Map.Entry<String, Integer> parameter : compiler.parameters().entrySet()) {
            Value value = arguments.get(parameter.getKey());
            if (value instanceof Value.Missing) {
                throw QueryException.at(
                        QUERY_PARAMETER,
                        "Parameter " + parameter.getKey() + " was not provided",
                        text,
                        parameter.getValue());
            }
            parameters[slot++] = value;
        }
    }

    private ConditionFilter(ConditionFilter compiled, Value.Struct arguments, long extraSteps) {
        this.condition = compiled.condition;
        this.layout = compiled.layout;
        this.caches = new Object[layout.caches()];
        this.parameterNames = compiled.parameterNames;
        this.parameters = parameterNames.stream().map(arguments::get).toArray(Value[]::new);
        this.extraSteps = extraSteps;
    }

    /** Returns the same condition with other arguments, and with so many steps beyond the usual limit. */
    ConditionFilter withArguments(Value.Struct arguments, long steps) {
        return new ConditionFilter(this, arguments, steps);
    }

    /** Returns the value of an expression that reads no row, or null if its evaluation fails. */
    static @Nullable Value constant(Expression bound, String text, Value.Struct arguments) {
        try {
            ConditionFilter filter = new ConditionFilter(bound, text, arguments);
            return filter.condition.evaluate(filter.newScope());
        } catch (IbidException failure) {
            return null;
        }
    }

    /** Returns the value of the expression, which need not be a condition. Throws if it cannot be evaluated. */
    Value evaluate(Row row) {
        Scope scope = newScope();
        scope.rows[0] = row;
        return condition.evaluate(scope);
    }

    private Scope newScope() {
        return new Scope(layout, parameters, FilterLimits.ofOneDocument(extraSteps), caches);
    }

    /** Returns whether the condition is TRUE for every row. */
    boolean holdsAlways() {
        return condition instanceof Evaluator.Constant(Value value) && value.equals(Value.TRUE);
    }

    /** A condition that cannot be evaluated within {@link FilterLimits} does not hold. */
    @Override
    public boolean matches(Row row) {
        Scope scope = newScope();
        scope.rows[0] = row;
        try {
            return condition.holds(scope);
        } catch (IbidException failure) {
            return false;
        }
    }
}
