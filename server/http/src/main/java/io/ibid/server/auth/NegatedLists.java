package io.ibid.server.auth;

import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the literals of a condition whose removal could make the condition match more documents. Removing an element
 * from the list in {@code x IN [...]} only narrows a condition, unless the test is inside a negation, or inside an
 * expression whose effect is not known here.
 */
final class NegatedLists {
    private final Set<Value> literals = new HashSet<>();

    private NegatedLists() {}

    /** Returns all literals of the condition, except the elements of the lists that can only grant access. */
    static Set<Value> literalsOf(Expression condition) {
        NegatedLists found = new NegatedLists();
        found.visit(condition, false);
        return found.literals;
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
                if (isNegated || quantified.quantifier() != Expression.Quantifier.ANY || !isList(source)) {
                    addAll(source);
                }
                visit(quantified.condition(), isNegated);
            }
            default -> addAll(node);
        }
    }

    private static boolean isList(Expression node) {
        return node instanceof Expression.ArrayLiteral(int at, List<Expression> elements)
                && elements.stream().allMatch(Expression.Literal.class::isInstance);
    }

    private void addAll(Expression node) {
        if (node instanceof Expression.Literal literal) {
            literals.add(literal.value());
        }
        Trees.forEachChild(node, this::addAll);
    }
}
