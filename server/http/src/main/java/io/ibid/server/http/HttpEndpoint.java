package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.HTTP_READ_TIMEOUT_MS;

import io.helidon.common.socket.SocketOptions;
import io.helidon.common.tls.Tls;
import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.helidon.http.HttpPrologue;
import io.helidon.http.WritableHeaders;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http1.Http1Config;
import io.helidon.webserver.http1.Http1ConnectionSelector;
import io.helidon.webserver.http1.spi.Http1RoutedUpgrade;
import io.helidon.webserver.http1.spi.Http1RoutedUpgrader;
import io.helidon.webserver.spi.ServerConnection;
import io.helidon.webserver.websocket.WsConfig;
import io.helidon.webserver.websocket.WsRouting;
import io.helidon.webserver.websocket.WsUpgrader;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.tls.CertificateSource;
import io.ibid.server.tls.HandshakeQueue;
import io.ibid.server.tls.ListenerTls;
import io.ibid.server.tls.TlsHandshakeTimeout;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** An open HTTP port: the web server and its limits. */
public final class HttpEndpoint implements AutoCloseable {
    /**
     * The length of the accept queue, large enough for a fleet that reconnects at once. The kernel lowers it to its own
     * limit.
     */
    private static final int BACKLOG = 16_384;

    private final WebServer server;
    private final ReadTimeout readTimeout;
    private final String host;

    private HttpEndpoint(WebServer server, ReadTimeout readTimeout, String host) {
        this.server = server;
        this.readTimeout = readTimeout;
        this.host = host;
    }

    /**
     * Opens the port.
     *
     * @param port 0 for any free port
     * @param certificates null for plain HTTP
     * @param requests handles every request except the WebSocket upgrades that {@code sockets} accepts
     * @param backlog supplies the longest queue of tasks in any database's loop; handshakes wait while it is long
     * @throws IbidException {@code transport/listen-failed} if the port cannot be bound
     */
    public static HttpEndpoint open(
            String host,
            int port,
            @Nullable CertificateSource certificates,
            Limits limits,
            Handler requests,
            WsRouting.Builder sockets,
            UpgradeGuard upgrades,
            IntSupplier backlog) {
        keepSerialFilter();
        InetAddress address = address(host, port);
        Duration timeout = Duration.ofMillis(HTTP_READ_TIMEOUT_MS.value());
        Connections connections = new Connections();
        ReadTimeout readTimeout = new ReadTimeout(timeout, connections);
        HandshakeQueue queue = new HandshakeQueue(backlog);
        Http1Config http = Http1Config.builder()
                .addReceiveListener(
                        new GuardedUpgrades(readTimeout, connections, upgrades, certificates == null ? queue : null))
                .build();
        WebServer server = WebServer.builder()
                .address(address)
                .port(port)
                .tls(certificates == null ? Tls.builder().enabled(false).build() : ListenerTls.of(certificates, queue))
                .maxTcpConnections(Connections.max())
                .backlog(BACKLOG)
                // Otherwise the second of two small writes waits up to 40 ms for the client's delayed ACK.
                .connectionOptions(connections.watching(
                        SocketOptions.builder().tcpNoDelay(true).build()))
                .shutdownHook(false)
                .useNio(false) // NIO takes 8 KiB more for each connection, and writes in pieces of 8 KiB
                .shutdownGracePeriod(Duration.ofMillis(500))
                // A connection with an incomplete request line counts as idle too. ReadTimeout covers the rest of a
                // request.
                .idleConnectionTimeout(timeout)
                .idleConnectionPeriod(ReadTimeout.period(timeout))
                // This guards only against a single huge chunk. RequestBody gives a better error for a body above our
                // own limit.
                .maxPayloadSize(limits.payloadBytes().value())
                .contentEncoding(GzipDecoding.context())
                // Otherwise the web server finds HTTP a second time and chooses between the two protocols by the first
                // line. It then closes the connection of a client that speaks neither, without a response.
                .protocolsDiscoverServices(false)
                .addConnectionSelector(TlsHandshakeTimeout.cancelledBy(Http1ConnectionSelector.builder()
                        .config(http)
                        .addUpgrader(new AnyOriginUpgrader())
                        .build()))
                .addProtocol(WsConfig.create())
                .directHandlers(PlainErrors.handlers(readTimeout, limits))
                .addRouting(HttpRouting.builder().addFilter(readTimeout).any(requests))
                .addRouting(sockets)
                .build();
        try {
            requireFree(address, host, port);
            startPollers();
            DateHeaderClock.outlastFullHeap();
            server.start();
            if (!server.isRunning()) { // a failure to listen is only logged by the web server
                throw listenFailed(host, port, "another process has just bound the address", null);
            }
            return new HttpEndpoint(server, readTimeout, host);
        } catch (RuntimeException e) {
            readTimeout.close();
            throw e;
        }
    }

    /**
     * Keeps the web server from forbidding Java deserialization in the whole process, as it does by default. That
     * decision belongs to the application that embeds Ibid.
     */
    private static void keepSerialFilter() {
        System.getProperties().putIfAbsent("helidon.serialFilter.missing.action", "IGNORE");
        System.getProperties().putIfAbsent("helidon.serialFilter.failure.action", "IGNORE");
    }

    /**
     * Checks in advance that the address can be bound, because the web server only logs why it cannot listen, and
     * continues.
     */
    private static void requireFree(InetAddress address, String host, int port) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(address, port));
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            throw listenFailed(host, port, Character.toLowerCase(reason.charAt(0)) + reason.substring(1), e);
        }
    }

    private static IbidException listenFailed(String host, int port, String reason, @Nullable Throwable cause) {
        return new IbidException(
                ErrorCode.TRANSPORT_LISTEN_FAILED,
                "cannot listen on " + host + ":" + port + " for HTTP: " + reason,
                cause);
    }

    private static InetAddress address(String host, int port) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw listenFailed(host, port, "unknown host", e);
        }
    }

    public String host() {
        return host;
    }

    /** Returns the bound port, also if port 0 was requested. */
    public int port() {
        return server.port();
    }

    public boolean hasTls() {
        return server.hasTls();
    }

    @Override
    public void close() {
        server.stop();
        readTimeout.close();
    }

    /**
     * Upgrades to a WebSocket for any origin that the {@link UpgradeGuard} has accepted. The web server's own list of
     * origins has no wildcard.
     */
    private static final class AnyOriginUpgrader implements Http1RoutedUpgrader {
        @Override
        public String supportedProtocol() {
            return "websocket";
        }

        @Override
        public ServerConnection upgrade(
                ConnectionContext connection, HttpPrologue prologue, WritableHeaders<?> headers) {
            return allowingOriginOf(headers).upgrade(connection, prologue, headers);
        }

        @Override
        public Optional<Http1RoutedUpgrade> routedUpgrade(
                ConnectionContext connection, HttpPrologue prologue, WritableHeaders<?> headers) {
            return allowingOriginOf(headers).routedUpgrade(connection, prologue, headers);
        }

        private static Http1RoutedUpgrader allowingOriginOf(Headers headers) {
            WsConfig.Builder config = WsConfig.builder();
            headers.first(HeaderNames.ORIGIN).ifPresent(config::addOrigin);
            return (Http1RoutedUpgrader) WsUpgrader.create(config.build());
        }
    }

    /**
     * The JDK starts its pollers when a virtual thread first waits for a socket. If the system refused their threads
     * then, no virtual thread could ever wait for one.
     */
    private static void startPollers() {
        try {
            Class.forName("sun.nio.ch.Poller");
        } catch (ClassNotFoundException otherJdk) {
            // Such a JDK has no pollers to start.
        }
    }
}
