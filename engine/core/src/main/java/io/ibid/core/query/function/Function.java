package io.ibid.core.query.function;

import io.ibid.core.value.Value;

/**
 * One function of the language.
 *
 * @param name in lower case
 * @param argumentsMax {@link #ANY_NUMBER} for no bound
 * @param strict whether a MISSING or NULL argument decides the result without a call of the body
 * @param deterministic whether the same arguments give the same result in every execution
 */
public record Function(
        String name, int argumentsMin, int argumentsMax, boolean strict, boolean deterministic, Body body) {

    public static final int ANY_NUMBER = Integer.MAX_VALUE;

    /** The implementation of a function. The caller may reuse the array of arguments. */
    public interface Body {
        Value apply(Value[] arguments, Invocation in);
    }

    /** A body that uses the {@link ElementNotes} of an assignment, which exist only during an execution. */
    interface NotingBody extends Body {}

    /** A body that asks for {@link Invocation#constantIndex}. */
    interface LookupBody extends Body {}

    /** Returns whether the function can use an index of an argument that is the same for all rows. */
    public boolean looksUp() {
        return body instanceof LookupBody;
    }

    static Function strict(String name, int argumentsMin, int argumentsMax, Body body) {
        return new Function(name, argumentsMin, argumentsMax, true, true, body);
    }

    static Function lenient(String name, int argumentsMin, int argumentsMax, Body body) {
        return new Function(name, argumentsMin, argumentsMax, false, true, body);
    }

    /** Returns whether the compiler may evaluate a call whose arguments are constants. */
    public boolean isFoldable() {
        return deterministic && !(body instanceof NotingBody);
    }

    public Value apply(Value[] arguments, Invocation in) {
        if (strict) {
            boolean anyNull = false;
            for (Value argument : arguments) {
                if (argument instanceof Value.Missing) {
                    return Value.MISSING;
                }
                anyNull |= argument instanceof Value.Null;
            }
            if (anyNull) {
                return Value.NULL;
            }
        }
        return body.apply(arguments, in);
    }
}
