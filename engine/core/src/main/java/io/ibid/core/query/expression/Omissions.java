package io.ibid.core.query.expression;

import io.ibid.core.query.function.Truth;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import java.util.Set;
import java.util.TreeSet;

/** What the literals and comprehensions of one written value have left out, because it was MISSING. Not thread-safe. */
public final class Omissions {
    private final Set<String> keys = new TreeSet<>();
    private boolean hasElement;
    private boolean hasNull;

    /** Returns whether an expression spells out MISSING, and so means to leave a value out. */
    public static boolean areAskedFor(Expression operand) {
        return Trees.any(
                operand,
                node -> (node instanceof Expression.Literal literal && Truth.isMissing(literal.value()))
                        || (node instanceof Expression.Call call && call.name().equals("missingif")));
    }

    void addKey(String key) {
        keys.add(key);
    }

    /** Records that a comprehension has skipped an element. */
    void addElement() {
        hasElement = true;
    }

    /** Records that an array literal has NULL in place of an element. */
    void addNull() {
        hasNull = true;
    }

    public boolean hasNull() {
        return hasNull;
    }

    public boolean hasKey(String key) {
        return keys.contains(key);
    }

    public boolean hasElement() {
        return hasElement;
    }

    public boolean isEmpty() {
        return keys.isEmpty() && !hasElement && !hasNull;
    }

    public void clear() {
        keys.clear();
        hasElement = false;
        hasNull = false;
    }
}
