package io.ibid;

/** Thrown when a method that declares no exception is called on a closed object. */
public final class DittoClosedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    DittoClosedException(String message) {
        super(message);
    }
}
