package io.ibid.server.http;

import io.helidon.common.buffers.DataReader;
import io.helidon.webserver.ConnectionContext;
import io.ibid.server.threshold.ServerThreshold;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the client of the running request has disconnected.
 *
 * <p>While a statement runs, no thread reads from its connection, so the end of the connection would go unnoticed. A
 * watch therefore reads ahead: a virtual thread waits for the end of the stream, or for the first byte after the
 * request, which a client does not send before the response. That read cannot be cancelled, so a connection that was
 * watched must be closed after its response.
 *
 * <p>A handler has no access to its connection. A connection listener does, and it is called on the connection's own
 * thread before each request, so it stores the connection in a thread-local.
 */
public final class ClientWatch {
    /** How often a waiting request checks its client, its credential and its deadline. */
    public static final int CHECK_EVERY_MS = 200;

    private static final ThreadLocal<@Nullable ConnectionContext> CONNECTIONS = new ThreadLocal<>();

    private final @Nullable ConnectionContext connection;
    private boolean watching;
    private volatile boolean gone;

    /** Records which connection the calling thread serves. */
    public static void serve(ConnectionContext connection) {
        CONNECTIONS.set(connection);
    }

    private ClientWatch(@Nullable ConnectionContext connection) {
        this.connection = connection;
    }

    /** Returns a watch over the connection that the calling thread serves. The watch has not begun yet. */
    public static ClientWatch current() {
        return new ClientWatch(CONNECTIONS.get());
    }

    /**
     * Begins to watch, but only after a long wait. Otherwise a busy server would make all its clients reconnect, and
     * become even busier.
     */
    public void beginIfSlow(long waitingSinceNs) {
        if (ServerThreshold.HTTP_CLIENT_WATCH_MS.isReachedBy(
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - waitingSinceNs))) {
            begin();
        }
    }

    /** Begins to watch. The body of the request must have been read by then. */
    public void begin() {
        if (connection == null || watching) {
            return;
        }
        watching = true;
        DataReader reader = connection.dataReader();
        Thread.ofVirtual().name("http-client-watch").start(() -> {
            try {
                reader.ensureAvailable();
            } catch (RuntimeException e) { // the end of the stream and every failure mean the same here
                gone = true;
            }
        });
    }

    /**
     * Returns how many bytes the web server has read from the connection and not consumed. Any thread may call this,
     * and the result may be out of date.
     */
    public int bufferedBytes() {
        return connection == null ? 0 : connection.dataReader().available();
    }

    /** Returns whether the watch has begun, in which case the connection must be closed after the response. */
    public boolean hasBegun() {
        return watching;
    }

    public boolean isGone() {
        return gone;
    }
}
