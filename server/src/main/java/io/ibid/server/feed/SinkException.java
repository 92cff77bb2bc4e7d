package io.ibid.server.feed;

/**
 * A sink has not taken an event. The message is shown and logged, so it holds no secret; for that reason there is no
 * cause.
 */
public final class SinkException extends Exception {
    private static final long serialVersionUID = 1L;

    public SinkException(String message) {
        super(message, null, false, false);
    }
}
