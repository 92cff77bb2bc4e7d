package io.ibid.server.routing;

/** Runs around every request, also one that has no route. WebSocket upgrades do not pass filters. */
public interface Filter {

    /**
     * Calls {@code next}, sends a response itself, or throws a {@link Rejection}.
     *
     * @param next the later filters and the handler. When it returns, the response has been sent, even if that is a
     *     failure
     */
    void apply(Exchange exchange, Runnable next);
}
