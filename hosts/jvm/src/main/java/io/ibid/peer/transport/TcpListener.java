package io.ibid.peer.transport;

import io.ibid.core.env.Logs;
import io.ibid.peer.platform.DaemonThread;
import io.ibid.peer.platform.FullHeap;
import io.ibid.peer.transport.stream.PeerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** An open TCP port, and the thread that accepts its connections. */
final class TcpListener implements Transport.Listener {
    private static final Logger log = Logs.of(TcpListener.class);

    private static final int BACKLOG = 1_024;
    private static final long ACCEPT_AGAIN_MS = 100;
    private static final long CLOSE_MS_MAX = 1_000;

    private final ServerSocket server = new ServerSocket();
    private final BiConsumer<PeerAddress, Socket> onAccepted;
    private final Consumer<TcpListener> onClosed;
    private final PeerAddress address;
    private final DaemonThread thread;

    /** Whether the last accept has failed, which is logged once. Accepting thread only. */
    private boolean isFailing;

    /**
     * Binds the port.
     *
     * @param onAccepted receives this port's address and each connection
     */
    TcpListener(InetSocketAddress local, BiConsumer<PeerAddress, Socket> onAccepted, Consumer<TcpListener> onClosed)
            throws IOException {
        try {
            server.bind(local, BACKLOG);
        } catch (IOException taken) {
            server.close();
            throw taken;
        }
        this.onAccepted = onAccepted;
        this.onClosed = onClosed;
        this.address = PeerAddress.of((InetSocketAddress) server.getLocalSocketAddress());
        this.thread = new DaemonThread("ibid-listen-" + address, () -> FullHeap.outlast(this::accept));
    }

    void start() {
        thread.start();
    }

    @Override
    public PeerAddress address() {
        return address;
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                onAccepted.accept(address, server.accept());
                isFailing = false;
            } catch (IOException failed) {
                if (!server.isClosed() && !pause(failed)) {
                    return;
                }
            }
        }
    }

    /**
     * Pauses after a failed accept, and returns false if interrupted. The likely cause is too many open files, which
     * may pass, so the port stays open.
     */
    private boolean pause(IOException failed) {
        if (!isFailing) {
            isFailing = true;
            log.warn("{}: cannot accept a connection, and keeps trying: {}", address, failed.getMessage());
        }
        try {
            Thread.sleep(ACCEPT_AGAIN_MS);
            return true;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        onClosed.accept(this);
        try {
            server.close();
        } catch (IOException failed) {
            log.warn("{}: cannot close the listening socket: {}", address, failed.getMessage());
        }
        // The system frees the port only once the accepting thread has returned from its call.
        thread.join(CLOSE_MS_MAX);
    }
}
