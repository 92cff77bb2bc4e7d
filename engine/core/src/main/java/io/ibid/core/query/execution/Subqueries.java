package io.ibid.core.query.execution;

import io.ibid.core.query.data.Source;
import io.ibid.core.query.explain.Operator;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.expression.SubqueryValues;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.PlannedSubquery;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The subqueries of one execution. They read the statement's own source, and so have its permissions. */
public final class Subqueries implements SubqueryValues {
    private final List<SubqueryRunner> runners = new ArrayList<>();
    private final List<SubqueryCache> caches = new ArrayList<>();
    private final SortedMap<String, List<Value.Struct>> systemRows = new TreeMap<>();

    private Subqueries() {}

    /**
     * Makes the subqueries available to the expressions of a scope. None of them runs yet.
     *
     * @param timed whether the statement is profiled
     */
    public static Subqueries attach(
            List<PlannedSubquery> planned, Supplier<Source> source, Scope scope, String text, boolean timed) {
        Subqueries all = new Subqueries();
        scope.subqueries = all;
        for (PlannedSubquery subquery : planned) {
            SubqueryRunner runner = new SubqueryRunner(subquery, source.get(), scope, text, all.systemRows, timed);
            all.runners.add(runner);
            all.caches.add(new SubqueryCache(runner, scope, planned.size()));
        }
        return all;
    }

    @Override
    public Value valueOf(int index, List<Value> arguments) {
        return caches.get(index).valueFor(arguments);
    }

    List<SubqueryRunner> runners() {
        return runners;
    }

    /** Returns the rows of system collections that the statement and its subqueries have read. */
    SortedMap<String, List<Value.Struct>> systemRows() {
        return systemRows;
    }

    /**
     * Runs the uncorrelated subqueries that would otherwise see a mutation's writes.
     *
     * @return whether a correlated one would see them too, so that they must wait until all rows are read
     */
    boolean runBeforeWritesTo(Term target) {
        boolean correlated = false;
        for (int i = 0; i < runners.size(); i++) {
            PlannedSubquery subquery = runners.get(i).subquery();
            if (subquery.isCorrelated()) {
                correlated |= subquery.seesWritesTo(target);
            } else if (subquery.seesWritesTo(target)) {
                caches.get(i).load(List.of());
            }
        }
        return correlated;
    }

    /** Returns an operator for each subquery, followed by the statement's own. */
    List<Operator> before(List<Operator> own) {
        List<Operator> operators = new ArrayList<>();
        for (SubqueryRunner runner : runners) {
            operators.add(runner.operator(operators.size() + 1));
        }
        operators.addAll(own);
        return operators;
    }
}
