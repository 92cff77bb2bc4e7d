package io.ibid.server.http;

/**
 * The client closed its connection before it got its response. This is normal control flow, so the exception has no
 * stack trace.
 */
public final class ClientGoneException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ClientGoneException() {
        super("the client closed the connection", null, false, false);
    }
}
