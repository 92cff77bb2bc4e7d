package io.ibid.runtime.statement;

/**
 * Rethrows any exception of a callback. Lambdas declare no checked exceptions, but other JVM languages and generic code
 * throw them nevertheless.
 */
public final class Thrown {
    private Thrown() {}

    /** Throws the exception unchanged. The return type lets the caller use this in a throw statement. */
    public static RuntimeException again(Throwable thrown) {
        return Thrown.<RuntimeException>undeclared(thrown);
    }

    @SuppressWarnings("unchecked") // the cast is wrong on purpose: it hides a checked exception from the compiler
    private static <E extends Throwable> RuntimeException undeclared(Throwable thrown) throws E {
        throw (E) thrown;
    }
}
