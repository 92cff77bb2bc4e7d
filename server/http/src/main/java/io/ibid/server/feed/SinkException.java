package io.ibid.server.feed;

/**
 * A sink has not accepted an event. The message is shown and logged, so it must contain no secret. For the same reason
 * the exception has no cause.
 */
public final class SinkException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isRejection;

    public SinkException(String message) {
        this(message, false);
    }

    /** @param isRejection whether the destination works, and objects to the event's content or size */
    public SinkException(String message, boolean isRejection) {
        super(message, null, false, false);
        this.isRejection = isRejection;
    }

    boolean isRejection() {
        return isRejection;
    }
}
