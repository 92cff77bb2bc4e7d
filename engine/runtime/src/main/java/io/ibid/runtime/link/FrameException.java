package io.ibid.runtime.link;

import io.ibid.core.env.ConnectionFailure;

/** The remote peer sent bytes that are not a valid frame. */
public final class FrameException extends ConnectionException {
    private static final long serialVersionUID = 1L;

    public FrameException(String message) {
        this(ConnectionFailure.Kind.NOT_A_PEER, message);
    }

    public FrameException(ConnectionFailure.Kind kind, String message) {
        super(kind, message);
    }
}
