package io.ibid.core.query.explain;

import io.ibid.core.query.access.Selection;
import io.ibid.core.query.cursor.OperatorStats;
import io.ibid.core.query.cursor.PlanStats;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes whole programs for EXPLAIN and PROFILE. */
public final class ProgramText {
    private final @Nullable Source source;
    private final @Nullable Scope scope;
    private final @Nullable Plan executed;
    private final @Nullable PlanStats measured;

    /**
     * @param source used with the scope for estimates; null to omit them, which needs an executed plan
     * @param executed the plan that was run; null to show the plan that would be chosen
     * @param measured the work of the operators
     */
    public ProgramText(
            @Nullable Source source, @Nullable Scope scope, @Nullable Plan executed, @Nullable PlanStats measured) {
        this.source = source;
        this.scope = scope;
        this.executed = executed;
        this.measured = measured;
    }

    public List<Operator> operators(Program program) {
        return switch (program) {
            case Program.Select select -> operators(select.selection());
            case Program.Insert insert -> {
                List<Operator> operators = new ArrayList<>();
                if (insert.select() != null) {
                    operators.addAll(operators(insert.select()));
                }
                double rows = operators.isEmpty()
                        ? insert.documents().size()
                        : operators.getLast().rows();
                operators.add(MutationText.insert(insert, rows, changes()));
                yield operators;
            }
            case Program.Update update -> {
                List<Operator> operators = operators(update.rows());
                operators.add(MutationText.update(update, operators.getLast().rows(), changes()));
                yield operators;
            }
            case Program.Remove remove -> {
                List<Operator> operators = operators(remove.rows());
                operators.add(MutationText.remove(remove, operators.getLast().rows(), changes()));
                yield operators;
            }
            case Program.CreateIndex create -> List.of(MutationText.createIndex(create));
            case Program.DropIndex drop -> List.of(MutationText.dropIndex(drop));
            case Program.Advise advise -> {
                List<Operator> operators = new ArrayList<>(operators(advise.advised()));
                operators.add(MutationText.advise(advise.provision()));
                yield operators;
            }
            case Program.Explain explain -> throw new AssertionError("EXPLAIN of an EXPLAIN");
            case Program.SetParameter set -> throw new AssertionError(set);
            case Program.ResetParameter reset -> throw new AssertionError(reset);
            case Program.RequestSupportBundle call -> throw new AssertionError(call);
            case Program.Show show -> throw new AssertionError(show);
        };
    }

    private @Nullable OperatorStats changes() {
        return measured == null ? null : measured.ofChanges();
    }

    /** Returns a subquery as one operator, whose child is its plan. */
    public Operator subquery(Selection selection, Value.Struct attributes, @Nullable OperatorStats total) {
        List<Operator> plan = operators(selection);
        return new Operator("subquery", attributes, plan.getLast().rows(), List.of(Operator.sequenceOf(plan)), total);
    }

    private List<Operator> operators(Selection selection) {
        Plan plan = executed;
        if (plan == null) {
            if (source == null || scope == null) {
                throw new AssertionError("no plan to show");
            }
            plan = selection.plan(source, scope);
        }
        return Explanation.of(selection, plan, source, scope, measured);
    }
}
