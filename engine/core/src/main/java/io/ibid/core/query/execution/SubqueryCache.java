package io.ibid.core.query.execution;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.value.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of one subquery's runs, by their arguments. The newest is always kept, so an uncorrelated subquery runs
 * once. Confined to one execution.
 */
final class SubqueryCache {
    /** Beyond their newest outcomes, the caches of a statement together take this fraction of its memory. */
    private static final int MEMORY_DIVISOR = 8;

    private static final int ENTRY_BYTES = 4 * Sizes.OBJECT;

    private final SubqueryRunner runner;
    private final Scope scope;
    private final long bytesMax;
    private final Map<List<Value>, Outcome> outcomes = new LinkedHashMap<>();
    private long bytes;

    /** A failure is kept too, because the planner and a mutation run subqueries whose values may never be needed. */
    record Outcome(Value value, @Nullable IbidException failure) {}

    /** @param caches the number of the statement's subqueries */
    SubqueryCache(SubqueryRunner runner, Scope scope, int caches) {
        this.runner = runner;
        this.scope = scope;
        this.bytesMax = scope.limits.availableBytes() / MEMORY_DIVISOR / caches;
    }

    Value valueFor(List<Value> arguments) {
        Outcome outcome = load(arguments);
        if (outcome.failure != null) {
            throw outcome.failure;
        }
        return outcome.value;
    }

    /** Runs the subquery, unless its outcome for these arguments is known. */
    Outcome load(List<Value> arguments) {
        Outcome outcome = outcomes.get(arguments);
        if (outcome != null) {
            return outcome;
        }
        if (bytes > bytesMax) {
            outcomes.clear();
            scope.memory().shrink(bytes);
            bytes = 0;
        }
        try {
            outcome = new Outcome(runner.run(arguments), null);
        } catch (IbidException failure) {
            outcome = new Outcome(Value.MISSING, failure);
        }
        long added = ENTRY_BYTES + Sizes.of(outcome.value) + Sizes.of(arguments.toArray(new Value[0]));
        bytes += added;
        SubqueryRunner.charge(scope, added);
        outcomes.put(arguments, outcome);
        return outcome;
    }
}
