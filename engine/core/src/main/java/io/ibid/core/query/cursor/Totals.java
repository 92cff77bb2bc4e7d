package io.ibid.core.query.cursor;

import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.value.Value;
import java.util.List;

/** The aggregates of one group, fed row by row. Confined to its statement. */
public final class Totals {
    private final List<Plan.Aggregation> aggregations;
    private final Accumulator[] accumulators;

    public Totals(List<Plan.Aggregation> aggregations, Scope scope) {
        this.aggregations = aggregations;
        this.accumulators = new Accumulator[aggregations.size()];
        for (int i = 0; i < accumulators.length; i++) {
            accumulators[i] = Accumulator.of(aggregations.get(i), scope);
        }
    }

    /** Adds the scope's current row. */
    public void add(Scope scope) {
        for (int i = 0; i < accumulators.length; i++) {
            Compiled operand = aggregations.get(i).operand();
            accumulators[i].add(operand == null ? Value.TRUE : operand.evaluate(scope));
        }
    }

    /** Returns whether no later row of a {@linkplain Plan.Group#sorted sorted} input can change the result. */
    boolean isExtremeFinal() {
        return ((Accumulator.Extreme) accumulators[0]).isFinal();
    }

    /** Returns one value per aggregate, for {@link Scope#aggregates}. */
    public Value[] results() {
        Value[] results = new Value[accumulators.length];
        for (int i = 0; i < results.length; i++) {
            results[i] = accumulators[i].result();
        }
        return results;
    }
}
