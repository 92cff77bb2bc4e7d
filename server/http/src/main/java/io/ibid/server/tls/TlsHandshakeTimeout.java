package io.ibid.server.tls;

import static io.ibid.server.threshold.ListenerThreshold.HTTPS_HANDSHAKE_MS;

import io.helidon.common.buffers.BufferData;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.spi.ServerConnection;
import io.helidon.webserver.spi.ServerConnectionSelector;
import io.ibid.peer.platform.Watchdog;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the time of the TLS handshake that the web server runs on a connection's thread. The timeout is cancelled when
 * the web server asks for the connection's protocol, which is its next step. A {@code HandshakeCompletedListener} would
 * be simpler, but the JDK starts a platform thread for each call of one.
 */
public final class TlsHandshakeTimeout {
    private static final ThreadLocal<@Nullable Watchdog> RUNNING = new ThreadLocal<>();

    private TlsHandshakeTimeout() {}

    static void start(Runnable onExpiry) {
        RUNNING.set(new Watchdog(HTTPS_HANDSHAKE_MS, onExpiry));
    }

    /** Wraps a port's only protocol. With several, the web server would wait for a request before it chooses one. */
    public static ServerConnectionSelector cancelledBy(ServerConnectionSelector protocol) {
        return new CancellingSelector(protocol);
    }

    private record CancellingSelector(ServerConnectionSelector protocol) implements ServerConnectionSelector {
        @Override
        public ServerConnection connection(ConnectionContext context) {
            Watchdog timeout = RUNNING.get();
            RUNNING.remove();
            if (timeout != null) {
                timeout.close();
            }
            return protocol.connection(context);
        }

        @Override
        public int bytesToIdentifyConnection() {
            return protocol.bytesToIdentifyConnection();
        }

        @Override
        public Support supports(BufferData data) {
            return protocol.supports(data);
        }

        @Override
        public Set<String> supportedApplicationProtocols() {
            return protocol.supportedApplicationProtocols();
        }
    }
}
