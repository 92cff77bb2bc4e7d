package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.HTTP_READ_TIMEOUT_MS;

import io.helidon.common.socket.SocketOptions;
import io.helidon.common.tls.Tls;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http1.Http1Config;
import io.helidon.webserver.http1.Http1ConnectionSelector;
import io.helidon.webserver.websocket.WsConfig;
import io.helidon.webserver.websocket.WsRouting;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.tls.CertificateSource;
import io.ibid.server.tls.HandshakeQueue;
import io.ibid.server.tls.ListenerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** An open HTTP port: the web server and its limits. */
public final class HttpEndpoint implements AutoCloseable {
    /** For a fleet that reconnects at once. The kernel lowers it to its own limit. */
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
     * @param port 0 for any free one
     * @param certificates null for plain HTTP
     * @param requests handles every request but the WebSocket upgrades that {@code sockets} accepts
     * @param backlog the most tasks that wait for the loop of any database; handshakes wait while it is long
     * @throws IbidException {@code transport/listen-failed} when the port cannot be had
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
        ReadTimeout readTimeout = new ReadTimeout(timeout);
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
                .useNio(false) // which takes 8 KiB more for each connection, and writes in pieces of 8 KiB
                .shutdownGracePeriod(Duration.ofMillis(500))
                // Half a request line counts as idle too; what comes after it is the business of ReadTimeout.
                .idleConnectionTimeout(timeout)
                .idleConnectionPeriod(ReadTimeout.period(timeout))
                // A guard for a single huge chunk only; what is above our own limit gets a better answer from
                // RequestBody.
                .maxPayloadSize(limits.payloadBytes().value())
                .contentEncoding(GzipDecoding.context())
                // Else it finds HTTP a second time, and of two protocols it chooses by the first line: it hangs up
                // without a word on whoever speaks neither.
                .protocolsDiscoverServices(false)
                .addConnectionSelector(Http1ConnectionSelector.builder()
                        .config(http)
                        .addUpgrader(new AnyOriginUpgrader())
                        .build())
                .addProtocol(WsConfig.create())
                .directHandlers(PlainErrors.handlers(readTimeout, limits))
                .addRouting(HttpRouting.builder().addFilter(readTimeout).any(requests))
                .addRouting(sockets)
                .build();
        try {
            requireFree(address, host, port);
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
     * By default the web server forbids Java deserialization in the whole process, which belongs to the application
     * that embeds Ibid.
     */
    private static void keepSerialFilter() {
        System.getProperties().putIfAbsent("helidon.serialFilter.missing.action", "IGNORE");
        System.getProperties().putIfAbsent("helidon.serialFilter.failure.action", "IGNORE");
    }

    /** The web server logs why it cannot listen, and continues; so find out before. */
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

    /** The port in use, also when any free one was asked for. */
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
}
