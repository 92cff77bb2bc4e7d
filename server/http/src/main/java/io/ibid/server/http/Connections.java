package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.HTTP_CONNECTIONS;

import io.helidon.common.socket.SocketOptions;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The open connections of one port. At its limit the web server would accept no more connections, not even the
 * operator's. So shortly before the limit, each new connection evicts one that is not
 * {@linkplain Connection#claim claimed}, and admission control leaves enough connections unclaimed.
 */
public final class Connections {
    /**
     * How long a connection must be idle to be evicted first. Sooner than that, it may be about to send its request.
     */
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final int PRUNED_MIN = 64;

    private final int max = max();

    /**
     * The connections by remote address. The web server does not report the end of a connection, so closed ones stay
     * until they are pruned.
     */
    private final Map<SocketAddress, Connection> accepted = new ConcurrentHashMap<>();

    /** The number of entries at which closed connections are pruned. Confined to the accepting thread. */
    private int pruneAt;

    Connections() {}

    static int max() {
        int ofProcess = ConnectionLimit.ofProcess();
        return ofProcess == ConnectionLimit.NONE
                ? HTTP_CONNECTIONS.intValue()
                : Math.min(ofProcess, HTTP_CONNECTIONS.intValue());
    }

    /** Returns how many connections are kept free. Twice as many stay unclaimed. */
    private static int headroom(int max) {
        return Math.max(4, max / 64);
    }

    /** Returns how many connections the credentials may claim together. */
    public static int claimableMax() {
        return max() - 3 * headroom(max());
    }

    private void onAccepted(SocketChannel channel) {
        int openMax = max - headroom(max);
        if (accepted.size() >= pruneAt) {
            accepted.values().removeIf(connection -> !connection.isOpen());
            pruneAt = Math.min(openMax, Math.max(PRUNED_MIN, 2 * accepted.size()));
        }
        if (HTTP_CONNECTIONS.observe(accepted.size() >= openMax)) {
            evictOne();
        }
        SocketAddress remote = channel.socket().getRemoteSocketAddress();
        if (remote != null) {
            accepted.put(remote, new Connection(channel));
        }
    }

    /** Evicts the oldest unclaimed connection, preferring an idle one to one that is logging in or being forwarded. */
    private void evictOne() {
        long now = System.nanoTime();
        accepted.values().stream()
                .filter(connection -> !connection.isClaimed())
                .max(Comparator.comparing(
                                (Connection connection) -> connection.isIdle() && now - connection.sinceNs() > IDLE_NS)
                        .thenComparingLong(connection -> now - connection.sinceNs()))
                .ifPresent(Connection::evict);
    }

    /** Closes the connections that have waited that long for a request. Any thread. */
    void closeIdle(Duration limit) {
        long now = System.nanoTime();
        for (Connection connection : accepted.values()) {
            if (connection.isIdle() && now - connection.sinceNs() > limit.toNanos()) {
                connection.evict();
            }
        }
    }

    /** Called on the connection's thread when the header of a request has arrived. */
    void onRequest(SocketAddress remote) {
        Connection connection = Connection.current();
        if (connection == null) {
            connection = accepted.get(remote);
            Connection.CURRENT.set(connection);
        }
        if (connection != null) {
            connection.setIdle(false);
        }
    }

    /** Called on the connection's thread when the response has been sent. */
    static void onResponse() {
        Connection connection = Connection.current();
        if (connection != null) {
            connection.setIdle(true);
        }
    }

    /**
     * Wraps the web server's socket options to learn of each new connection. Applying the options is the web server's
     * only callback between accepting a connection and reading from it.
     */
    SocketOptions watching(SocketOptions options) {
        return new Watching(options, this);
    }

    private record Watching(SocketOptions options, Connections connections) implements SocketOptions {
        @Override
        public void configureSocket(SocketChannel channel) {
            options.configureSocket(channel);
            connections.onAccepted(channel);
        }

        @Override
        public Map<SocketOption<?>, Object> socketOptions() {
            return options.socketOptions();
        }

        @Override
        public Duration connectTimeout() {
            return options.connectTimeout();
        }

        @Override
        public Duration readTimeout() {
            return options.readTimeout();
        }

        @Override
        public Optional<Integer> socketReceiveBufferSize() {
            return options.socketReceiveBufferSize();
        }

        @Override
        public Optional<Integer> socketSendBufferSize() {
            return options.socketSendBufferSize();
        }

        @Override
        public boolean socketReuseAddress() {
            return options.socketReuseAddress();
        }

        @Override
        public boolean socketKeepAlive() {
            return options.socketKeepAlive();
        }

        @Override
        public boolean tcpNoDelay() {
            return options.tcpNoDelay();
        }
    }
}
