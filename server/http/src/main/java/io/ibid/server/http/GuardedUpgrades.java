package io.ibid.server.http;

import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.helidon.http.HttpPrologue;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.http1.Http1ConnectionListener;
import io.ibid.server.tls.HandshakeQueue;
import java.net.InetSocketAddress;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Passes each request for a WebSocket to a guard. It also notifies the read timeout and the connections, because the
 * web server supports only one listener.
 *
 * @param queue null if connections have already waited in the queue before their TLS handshake
 */
record GuardedUpgrades(
        ReadTimeout readTimeout,
        Connections connections,
        UpgradeGuard guard,
        @Nullable HandshakeQueue queue) implements Http1ConnectionListener {
    @Override
    public void prologue(ConnectionContext connection, HttpPrologue prologue) {
        readTimeout.prologue(connection, prologue);
    }

    @Override
    public void headers(ConnectionContext connection, Headers headers) {
        readTimeout.headers(connection, headers);
        connections.onRequest(connection.remotePeer().address());
        if (headers.value(HeaderNames.UPGRADE)
                .orElse("")
                .toLowerCase(Locale.ROOT)
                .contains("websocket")) {
            try {
                guard.check(((InetSocketAddress) connection.remotePeer().address()).getAddress(), headers);
                if (queue != null && !queue.awaitAdmission()) {
                    throw Failure.unavailable(HandshakeQueue.OVERLOADED).rejection();
                }
            } catch (Rejection rejection) {
                throw rejection.ofUpgrade();
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
                throw Failure.unavailable("the server is stopping").rejection().ofUpgrade();
            }
        }
    }
}
