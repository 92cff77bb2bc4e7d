package io.ibid.cli.mesh;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Forwards loopback connections at 20 kB/s in each direction, with 50 ms of delay and a stall of 300 ms every five seconds. It reads no
 * faster than it forwards, so whatever a sender writes ahead waits in the kernel's buffers.
 */
final class ShapingRelay implements AutoCloseable {
    private static final long BYTES_PER_SECOND = 20_000;
    private static final long DELAY_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long STALL_PERIOD_NS = TimeUnit.SECONDS.toNanos(5);

    private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService deliveries = Executors.newSingleThreadScheduledExecutor();

    ShapingRelay(int targetPort) throws IOException {
        Thread.ofPlatform().daemon().start(() -> {
            try {
                while (true) {
                    Socket near = server.accept();
                    Socket far = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                    sockets.addAll(List.of(near, far));
                    Thread.ofPlatform().daemon().start(() -> forward(near, far));
                    Thread.ofPlatform().daemon().start(() -> forward(far, near));
                }
            } catch (IOException closed) {
                // The test is over.
            }
        });
    }

    int port() {
        return server.getLocalPort();
    }

    int connections() {
        return sockets.size() / 2;
    }

    private void forward(Socket from, Socket to) {
        byte[] buffer = new byte[512];
        long freeAtNs = System.nanoTime();
        long nextStallNs = freeAtNs + STALL_PERIOD_NS;
        try (from;
                to) {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
                freeAtNs = Math.max(freeAtNs, System.nanoTime()) + count * 1_000_000_000L / BYTES_PER_SECOND;
                if (freeAtNs > nextStallNs) {
                    freeAtNs += STALL_NS;
                    nextStallNs = freeAtNs + STALL_PERIOD_NS;
                }
                byte[] piece = Arrays.copyOf(buffer, count);
                var unused = deliveries.schedule(
                        () -> {
                            to.getOutputStream().write(piece);
                            return piece;
                        },
                        freeAtNs + DELAY_NS - System.nanoTime(),
                        TimeUnit.NANOSECONDS);
                TimeUnit.NANOSECONDS.sleep(freeAtNs - DELAY_NS / 2 - System.nanoTime());
            }
        } catch (IOException | InterruptedException | RejectedExecutionException closed) {
            // Both sockets are closed now, which the peers notice.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        deliveries.shutdownNow();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
