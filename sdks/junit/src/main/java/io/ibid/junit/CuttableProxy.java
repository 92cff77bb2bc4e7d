package io.ibid.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.Set;

/** A device's way to its server, for sync and logins alike: a TCP proxy on loopback. Thread-safe. */
final class CuttableProxy implements AutoCloseable {
    private static final byte[] LOOPBACK = {127, 0, 0, 1};

    private final ServerSocket listener;
    private final int serverPort;
    private final Set<Socket> sockets = new HashSet<>();
    private boolean isCut;

    CuttableProxy(int serverPort) {
        this.serverPort = serverPort;
        try {
            listener = new ServerSocket(0, 0, InetAddress.getByAddress(LOOPBACK));
        } catch (IOException e) {
            throw new UncheckedIOException("@TempDatabase cannot listen on loopback", e);
        }
        inBackground(this::accept);
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    synchronized boolean isCut() {
        return isCut;
    }

    synchronized void cut() {
        isCut = true;
        Set.copyOf(sockets).forEach(this::drop);
    }

    synchronized void restore() {
        isCut = false;
    }

    @Override
    public void close() throws IOException {
        cut();
        listener.close();
    }

    private void accept() {
        try {
            while (!listener.isClosed()) {
                forward(listener.accept());
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private synchronized void forward(Socket device) {
        if (isCut) {
            drop(device);
            return;
        }
        try {
            Socket server = new Socket(listener.getInetAddress(), serverPort);
            sockets.add(device);
            sockets.add(server);
            inBackground(() -> copy(device, server));
            inBackground(() -> copy(server, device));
        } catch (IOException serverIsDown) {
            drop(device);
        }
    }

    private void copy(Socket from, Socket to) {
        try {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException linkHasBroken) {
            // Both ends learn of it when their sockets close.
        } finally {
            drop(from);
            drop(to);
        }
    }

    private synchronized void drop(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void inBackground(Runnable task) {
        Thread thread = new Thread(task, "ibid-test-proxy");
        thread.setDaemon(true);
        thread.start();
    }
}
