package io.ibid.runtime.link;

import io.ibid.core.env.ConnectionFailure;
import java.io.IOException;

/** A connection failure whose kind is known at the place where it is thrown. */
public class ConnectionException extends IOException {
    private static final long serialVersionUID = 1L;

    private final ConnectionFailure.Kind kind;

    public ConnectionException(ConnectionFailure.Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public ConnectionException(ConnectionFailure failure) {
        this(failure.kind(), failure.text());
    }

    public ConnectionFailure failure() {
        return new ConnectionFailure(kind, String.valueOf(getMessage()));
    }
}
