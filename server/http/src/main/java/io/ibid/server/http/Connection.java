package io.ibid.server.http;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One accepted connection. It is <em>claimed</em> while it counts towards a credential's share, and may be evicted
 * otherwise. Thread-safe.
 */
public final class Connection {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /** The connection that a thread of the web server serves. */
    static final ThreadLocal<@Nullable Connection> CURRENT = new ThreadLocal<>();

    private final SocketChannel channel;
    private final AtomicReference<@Nullable Runnable> claim = new AtomicReference<>();
    private volatile boolean isIdle = true;
    private volatile long sinceNs = System.nanoTime();

    Connection(SocketChannel channel) {
        this.channel = channel;
    }

    /** Returns the connection that the calling thread serves, or null if it was closed before its first request. */
    public static @Nullable Connection current() {
        return CURRENT.get();
    }

    /**
     * Claims the connection for a credential.
     *
     * @param release releases the credential's share, at {@link #unclaim} or the next claim
     */
    public void claim(Runnable release) {
        run(claim.getAndSet(release));
        if (!channel.isOpen()) {
            unclaim();
        }
    }

    public void unclaim() {
        run(claim.getAndSet(null));
    }

    private static void run(@Nullable Runnable release) {
        if (release != null) {
            release.run();
        }
    }

    /** Marks the connection as idle or busy. It is idle until the header of its next request is complete. */
    void setIdle(boolean idle) {
        isIdle = idle;
        sinceNs = System.nanoTime();
    }

    boolean isIdle() {
        return isIdle;
    }

    /** Returns when the connection last became idle or busy. */
    long sinceNs() {
        return sinceNs;
    }

    boolean isClaimed() {
        return claim.get() != null;
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    void evict() {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.warn("Closing an unused connection failed: {}", e.getMessage());
        }
    }
}
