package io.ibid.server.http;

import io.helidon.http.Headers;
import java.net.InetAddress;

/** Decides whether a client may open a WebSocket. The web server upgrades a connection before any filter runs. */
public interface UpgradeGuard {
    UpgradeGuard NONE = (connected, headers) -> {};

    /**
     * Checks a request for a WebSocket.
     *
     * @throws Rejection if the client may not open one
     */
    void check(InetAddress connected, Headers headers);
}
