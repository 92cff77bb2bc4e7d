package io.ibid.server.http;

/** The client closed its connection before it was answered. Flow, not an accident: it has no stack trace. */
public final class ClientGoneException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ClientGoneException() {
        super("the client closed the connection", null, false, false);
    }
}
