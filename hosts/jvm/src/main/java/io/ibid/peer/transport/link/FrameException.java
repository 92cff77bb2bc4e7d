package io.ibid.peer.transport.link;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.peer.transport.stream.ConnectionException;

/** The remote peer sent bytes that are no frame. */
public final class FrameException extends ConnectionException {
    private static final long serialVersionUID = 1L;

    FrameException(String message) {
        this(ConnectionFailure.Kind.NOT_A_PEER, message);
    }

    FrameException(ConnectionFailure.Kind kind, String message) {
        super(kind, message);
    }
}
