package io.ibid.examples.android;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The way from a phone to a port on loopback. When it is lost, its connections fall silent for good, and neither end is told. */
final class Network implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final Set<Socket> live = ConcurrentHashMap.newKeySet();
    private final int targetPort;
    private boolean isUp = true;

    Network(int targetPort) throws IOException {
        this.targetPort = targetPort;
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    synchronized void lose() {
        isUp = false;
        live.clear();
    }

    synchronized void regain() {
        isUp = true;
    }

    private void accept() {
        try {
            while (true) {
                connect(listener.accept());
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private synchronized void connect(Socket near) throws IOException {
        if (!isUp) {
            near.close();
            return;
        }
        Socket far = new Socket(InetAddress.getLoopbackAddress(), targetPort);
        live.addAll(Set.of(near, far));
        Thread.startVirtualThread(() -> forward(near, far));
        Thread.startVirtualThread(() -> forward(far, near));
    }

    private void forward(Socket from, Socket to) {
        byte[] buffer = new byte[8192];
        try (from) {
            for (int count = 0; count >= 0; count = from.getInputStream().read(buffer)) {
                if (live.contains(to)) {
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
            if (live.remove(to)) {
                to.close();
            }
        } catch (IOException reset) {
            live.remove(from);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
