package io.ibid.server.forward;

import io.ibid.peer.transport.stream.PeerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A TCP proxy in front of one port of a server. It can hold bytes back, as a paused process does, and break its
 * connections.
 */
public final class Link implements AutoCloseable {
    private final ServerSocket port = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    volatile boolean holdsRequests;
    volatile boolean holdsResponses;

    /** Set when bytes towards the server are held back. */
    volatile boolean hasHeldRequest;

    final AtomicInteger accepted = new AtomicInteger();

    public Link(Supplier<String> target) throws IOException {
        Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    Socket from = port.accept();
                    Socket to = new Socket(
                            InetAddress.getLoopbackAddress(),
                            PeerAddress.parse(target.get()).port());
                    sockets.addAll(List.of(from, to));
                    accepted.incrementAndGet();
                    Thread.startVirtualThread(() -> copy(from, to, () -> holdsRequests && (hasHeldRequest = true)));
                    Thread.startVirtualThread(() -> copy(to, from, () -> holdsResponses));
                }
            } catch (IOException closed) {
                cut();
            }
        });
    }

    private static void copy(Socket from, Socket to, BooleanSupplier isHeld) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] piece = new byte[16 << 10];
            for (int count = from.getInputStream().read(piece);
                    count >= 0;
                    count = from.getInputStream().read(piece)) {
                while (isHeld.getAsBoolean() && !to.isClosed()) {
                    Thread.sleep(5);
                }
                to.getOutputStream().write(piece, 0, count);
            }
        } catch (IOException | InterruptedException ended) {
            // Both sockets are closed.
        }
    }

    public String address() {
        return "127.0.0.1:" + port.getLocalPort();
    }

    /** Closes every connection, and lets bytes pass again. */
    void cut() {
        try {
            for (Socket socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        holdsRequests = false;
        holdsResponses = false;
        hasHeldRequest = false;
    }

    @Override
    public void close() throws IOException {
        port.close();
        cut();
    }
}
