package io.ibid.legacy;

/**
 * Rethrows checked exceptions without declaring them. This API declares none, but applications' callbacks may throw
 * them.
 */
final class Thrown {

    private Thrown() {}

    /** Code of the application, which may throw any exception. */
    interface Callback {
        void run() throws Exception;
    }

    /** Calls the application, and rethrows its exception unchanged. */
    static void call(Callback callback) {
        try {
            callback.run();
        } catch (Exception e) {
            throw sneak(e);
        }
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the compiler infers an unchecked exception for E
    static <E extends Throwable> RuntimeException sneak(Throwable thrown) throws E {
        throw (E) thrown;
    }
}
