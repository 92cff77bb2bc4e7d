package io.ibid.core.membership;

import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Value;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the literals and parameters of a condition whose removal could make the condition match more documents. Removing an element
 * from the list in {@code x IN [...]} only narrows a condition, unless the test is inside a negation, or inside an
 * expression whose effect is not known here.
 */
final class NegatedLists {
    private final Set<Value> literals = new LinkedHashSet<>();
    private final Set<String> parameters = new LinkedHashSet<>();

    /** Whether a list may lose only some of its elements, which shifts the indexes of the others. */
    private final boolean mayShift;

    private NegatedLists(boolean mayShift) {
        this.mayShift = mayShift;
    }

    /** Finds all literals and parameters of the condition, except the lists that can only grant access. */
    static NegatedLists of(Expression condition) {
        NegatedLists found = new NegatedLists(/* mayShift= */ true);
        found.visit(condition, false);
        return found;
    }

    /** As {@link #of(Expression)}, for lists that are either complete or empty, as those of claims are. */
    static NegatedLists ofWholeLists(Expression condition) {
        NegatedLists found = new NegatedLists(/* mayShift= */ false);
        found.visit(condition, false);
        return found;
    }

    /** As {@link #of(Expression)}, for the query of a set. Only its condition can have such lists. */
    static NegatedLists of(Command.Select select) {
        NegatedLists found = select.where() == null ? new NegatedLists(/* mayShift= */ true) : of(select.where());
        found.addAll(((Command.Projection.Column) select.projections().getFirst()).expression());
        select.range().order().forEach(term -> found.addAll(term.key()));
        return found;
    }

    boolean hasLiteral(Value value) {
        return literals.contains(value);
    }

    boolean hasParameter(String name) {
        return parameters.contains(name);
    }

    private void visit(Expression node, boolean isNegated) {
        switch (node) {
            case Expression.Not not -> visit(not.operand(), !isNegated);
            case Expression.And and -> and.operands().forEach(operand -> visit(operand, isNegated));
            case Expression.Or or -> or.operands().forEach(operand -> visit(operand, isNegated));
            case Expression.InArray in when in.negated() == isNegated && isList(in.array()) -> addAll(in.operand());
            case Expression.Quantified quantified -> {
                // More elements make ANY true more often, and EVERY less often.
                Expression source = quantified.loop().source();
                if (isNegated
                        || quantified.quantifier() != Expression.Quantifier.ANY
                        || (mayShift && quantified.loop().index() != null)
                        || !isList(source)) {
                    addAll(source);
                }
                visit(quantified.condition(), isNegated);
            }
            default -> addAll(node);
        }
    }

    private static boolean isList(Expression node) {
        return node instanceof Expression.Parameter
                || (node instanceof Expression.ArrayLiteral(int at, List<Expression> elements)
                        && elements.stream().allMatch(Expression.Literal.class::isInstance));
    }

    private void addAll(Expression node) {
        if (node instanceof Expression.Literal literal) {
            literals.add(literal.value());
        } else if (node instanceof Expression.Parameter parameter) {
            parameters.add(parameter.name());
        }
        Trees.forEachChild(node, this::addAll);
    }
}
