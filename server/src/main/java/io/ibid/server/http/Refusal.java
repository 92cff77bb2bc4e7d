package io.ibid.server.http;

/** Ends a request with a {@link Failure}. Flow, not an accident: it has no stack trace. */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Failure failure;

    public Refusal(Failure failure) {
        super(failure.description(), null, false, false);
        this.failure = failure;
    }

    public Failure failure() {
        return failure;
    }
}
