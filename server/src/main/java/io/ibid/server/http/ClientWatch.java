package io.ibid.server.http;

import io.helidon.common.buffers.DataReader;
import io.helidon.webserver.ConnectionContext;
import io.ibid.server.threshold.ServerThreshold;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the client of the running request still is there.
 *
 * <p>While a statement runs nobody reads from its connection, so nobody would learn of its end. A watch reads ahead: a
 * virtual thread waits for the first byte after the request, which does not come before the answer, or for the end.
 * Such a reader cannot be called back, so a connection that was watched must be closed after its answer. A handler has
 * no way to its connection, but a connection listener does, and it is called in the connection's own thread before each
 * request.
 */
public final class ClientWatch {
    /** How often a waiting request checks its client, its credential and its deadline. */
    public static final int CHECK_EVERY_MS = 200;

    private static final ThreadLocal<@Nullable ConnectionContext> CONNECTIONS = new ThreadLocal<>();

    private final @Nullable ConnectionContext connection;
    private boolean watching;
    private volatile boolean gone;

    /** Notes which connection the calling thread serves. */
    public static void serve(ConnectionContext connection) {
        CONNECTIONS.set(connection);
    }

    private ClientWatch(@Nullable ConnectionContext connection) {
        this.connection = connection;
    }

    /** A watch over the connection that the calling thread serves; it does not begin by itself. */
    public static ClientWatch current() {
        return new ClientWatch(CONNECTIONS.get());
    }

    /**
     * Begins to watch only after a long wait. Otherwise a busy server would make all its clients reconnect, and become
     * busier.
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
     * The bytes that the web server has read from the connection and not consumed. Any thread; the result may be out of
     * date.
     */
    public int bufferedBytes() {
        return connection == null ? 0 : connection.dataReader().available();
    }

    /** Whether the connection has to be closed after the answer. */
    public boolean hasBegun() {
        return watching;
    }

    public boolean isGone() {
        return gone;
    }
}
