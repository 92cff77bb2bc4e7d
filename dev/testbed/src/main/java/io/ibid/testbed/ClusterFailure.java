package io.ibid.testbed;

/**
 * Thrown when a local process could not be started, or did not behave as expected. The message is a sentence for the
 * user.
 */
public final class ClusterFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ClusterFailure(String message) {
        super(message);
    }

    ClusterFailure(String message, Exception cause) {
        super(message + ": " + cause, cause);
    }

    static ClusterFailure interrupted(String awaited) {
        Thread.currentThread().interrupt();
        return new ClusterFailure("interrupted while waiting for " + awaited);
    }
}
