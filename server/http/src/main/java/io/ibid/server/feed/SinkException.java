package io.ibid.server.feed;

/**
 * A sink has not accepted an event. The message is shown and logged, so it must contain no secret. For the same reason
 * the exception has no cause.
 */
public final class SinkException extends Exception {
    private static final long serialVersionUID = 1L;

    public SinkException(String message) {
        super(message, null, false, false);
    }
}
