package io.ibid.core.value;

import io.ibid.core.threshold.QueryThreshold;

/**
 * Limits the nesting of arrays and structs. Every decoder rejects deeper values, so that hostile input cannot exhaust
 * the stack. Every encoder does too, so that nothing is written that could not be read back.
 */
public final class Nesting {

    /**
     * The greatest depth: a scalar has depth 0, an array or struct one more than its deepest element. A document counts
     * as 1.
     */
    public static final int MAX =
            (int) QueryThreshold.VALUE_NESTING_LEVELS.range().production();

    private Nesting() {}

    /** Returns the depth of a value. It descends at most one level beyond {@link #MAX}, so it is safe for any value. */
    public static int depth(Value value) {
        return depth(value, MAX + 1);
    }

    private static int depth(Value value, int budget) {
        if (budget == 0) {
            return 0;
        }
        int deepest = 0;
        switch (value) {
            case Value.Array array -> {
                for (Value element : array.elements()) {
                    deepest = Math.max(deepest, depth(element, budget - 1));
                }
            }
            case Value.Struct struct -> {
                for (int i = 0; i < struct.size(); i++) {
                    deepest = Math.max(deepest, depth(struct.value(i), budget - 1));
                }
            }
            default -> {
                return 0;
            }
        }
        return deepest + 1;
    }

    /** Returns the object, or an empty one if it would nest too deep inside that many further levels. */
    public static Value.Struct fittedInto(int outerLevels, Value.Struct object) {
        return outerLevels + depth(object) <= MAX ? object : Value.Struct.EMPTY;
    }

    /** Returns the depth of the next level, and rejects one beyond {@link #MAX}. */
    static int enter(int depth) {
        if (QueryThreshold.VALUE_NESTING_LEVELS.isReachedBy(depth)) {
            throw new MalformedException(
                    "Nested deeper than " + QueryThreshold.VALUE_NESTING_LEVELS.value() + " levels");
        }
        return depth + 1;
    }
}
