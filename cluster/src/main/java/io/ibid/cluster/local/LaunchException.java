package io.ibid.cluster.local;

/** A local process could not be started or controlled. The message is a sentence for the user. */
public final class LaunchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LaunchException(String message) {
        super(message);
    }

    LaunchException(String message, Exception cause) {
        super(message + ": " + cause, cause);
    }

    static LaunchException interrupted(String awaited) {
        Thread.currentThread().interrupt();
        return new LaunchException("interrupted while waiting for " + awaited);
    }
}
