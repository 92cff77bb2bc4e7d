package io.ibid.server.http;

import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.helidon.http.HttpPrologue;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.http1.Http1ConnectionListener;
import java.net.InetSocketAddress;

/** Asks a guard about each request for a WebSocket. It wraps the read timeout, because the web server supports only one listener. */
record GuardedUpgrades(ReadTimeout readTimeout, UpgradeGuard guard) implements Http1ConnectionListener {
    @Override
    public void prologue(ConnectionContext connection, HttpPrologue prologue) {
        readTimeout.prologue(connection, prologue);
    }

    @Override
    public void headers(ConnectionContext connection, Headers headers) {
        readTimeout.headers(connection, headers);
        if (headers.value(HeaderNames.UPGRADE).orElse("").contains("websocket")) {
            try {
                guard.check(((InetSocketAddress) connection.remotePeer().address()).getAddress(), headers);
            } catch (Refusal refusal) {
                throw refusal.ofUpgrade();
            }
        }
    }
}
