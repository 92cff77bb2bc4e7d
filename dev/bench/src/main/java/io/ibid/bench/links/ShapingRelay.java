package io.ibid.bench.links;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Forwards loopback connections to one port, over a link of a given {@link Shape}. It reads no faster than it forwards,
 * so the bytes that a sender writes ahead wait in the kernel's buffers, and are lost at a break. Thread-safe.
 */
public final class ShapingRelay implements AutoCloseable {
    private static final long STALL_PERIOD_NS = SECONDS.toNanos(5);
    private static final int PIECE_BYTES_MAX = 1_024;
    private static final int PIECES_PER_SECOND = 40;

    private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService breaks = Executors.newSingleThreadScheduledExecutor();
    private final Direction toTarget = new Direction();
    private final Direction fromTarget = new Direction();
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private volatile int targetPort;
    private volatile Shape shape;
    private volatile boolean isSilent;

    public ShapingRelay(int targetPort, Shape shape) throws IOException {
        this.targetPort = targetPort;
        this.shape = shape;
        scheduleBreak(shape);
        Thread.ofPlatform().daemon().name("relay-accept").start(this::accept);
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Returns the number of connections that have reached the target. */
    public int connections() {
        return connections.get();
    }

    /** Returns the bytes forwarded so far, in both directions. */
    public long bytes() {
        return bytes.get();
    }

    /** Sets the target of later connections, such as a process that has started again. */
    public void leadTo(int port) {
        targetPort = port;
    }

    /** Changes the link, also for the open connections. The first break comes one period from now. */
    public void reshape(Shape next) {
        shape = next;
        scheduleBreak(next);
    }

    /** Drops all further bytes without closing a connection, as a dead link does. */
    public void fallSilent() {
        isSilent = true;
    }

    @SuppressWarnings("ReferenceEquality") // a later call of reshape ends the breaks of this one
    private void scheduleBreak(Shape of) {
        if (of.breakPeriodMs() > 0) {
            var unused = breaks.schedule(
                    () -> {
                        if (shape == of) {
                            open.forEach(Connection::close);
                            scheduleBreak(of);
                        }
                    },
                    of.breakPeriodMs(),
                    MILLISECONDS);
        }
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                connect(server.accept());
            } catch (IOException e) {
                if (!server.isClosed()) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private void connect(Socket near) throws IOException {
        Socket far;
        try {
            far = new Socket(InetAddress.getLoopbackAddress(), targetPort);
        } catch (IOException targetIsDown) {
            near.close();
            return;
        }
        Connection connection = new Connection(near, far);
        open.add(connection);
        connections.incrementAndGet();
        Thread.ofPlatform().daemon().name("relay-to").start(() -> connection.forward(near, far, toTarget));
        Thread.ofPlatform().daemon().name("relay-from").start(() -> connection.forward(far, near, fromTarget));
    }

    /** One direction of the link, which all connections share. */
    private final class Direction {
        final ScheduledExecutorService deliveries = Executors.newSingleThreadScheduledExecutor();
        private long freeAtNs = System.nanoTime();
        private long nextStallNs = freeAtNs + STALL_PERIOD_NS;

        /** Returns the time at which {@code count} further bytes will have been sent. */
        synchronized long reserve(int count) {
            freeAtNs = Math.max(freeAtNs, System.nanoTime()) + SECONDS.toNanos(count) / shape.bytesPerSecond();
            if (freeAtNs > nextStallNs) {
                freeAtNs += MILLISECONDS.toNanos(shape.stallMs());
                nextStallNs = freeAtNs + STALL_PERIOD_NS;
            }
            return freeAtNs;
        }
    }

    private final class Connection {
        private final Socket near;
        private final Socket far;

        Connection(Socket near, Socket far) {
            this.near = near;
            this.far = far;
        }

        void forward(Socket from, Socket to, Direction direction) {
            byte[] buffer = new byte[PIECE_BYTES_MAX];
            // If this thread pauses while it schedules a delivery, the next one overtakes it. The queue keeps the
            // order.
            Queue<byte[]> inFlight = new ConcurrentLinkedQueue<>();
            try {
                to.setTcpNoDelay(true);
                InputStream in = from.getInputStream();
                int count = 0;
                while (count >= 0) {
                    count = in.read(
                            buffer, 0, Math.clamp(shape.bytesPerSecond() / PIECES_PER_SECOND, 1, buffer.length));
                    byte[] piece = Arrays.copyOf(buffer, Math.max(count, 0));
                    long delayNs = MILLISECONDS.toNanos(shape.delayMs());
                    long leftAtNs = direction.reserve(piece.length);
                    inFlight.add(piece);
                    var unused = direction.deliveries.schedule(
                            () -> deliver(inFlight.remove(), to), leftAtNs + delayNs - System.nanoTime(), NANOSECONDS);
                    NANOSECONDS.sleep(leftAtNs - delayNs / 2 - System.nanoTime());
                }
            } catch (IOException | InterruptedException | RejectedExecutionException broken) {
                close();
            }
        }

        /** Writes a piece to the socket. An empty piece marks the end of its direction. */
        private void deliver(byte[] piece, Socket to) {
            if (isSilent) {
                return;
            }
            try {
                if (piece.length > 0) {
                    to.getOutputStream().write(piece);
                    bytes.addAndGet(piece.length);
                } else {
                    to.shutdownOutput();
                }
                if (near.isOutputShutdown() && far.isOutputShutdown()) {
                    close();
                }
            } catch (IOException broken) {
                close();
            }
        }

        void close() {
            open.remove(this);
            try (near;
                    far) {
                // Both are closed, even if one fails.
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        breaks.shutdownNow();
        toTarget.deliveries.shutdownNow();
        fromTarget.deliveries.shutdownNow();
        open.forEach(Connection::close);
    }
}
