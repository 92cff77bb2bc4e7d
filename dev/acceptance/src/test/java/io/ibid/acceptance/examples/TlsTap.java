package io.ibid.acceptance.examples;

import io.ibid.peer.transport.tls.TrustedCertificates;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.SocketFactory;

/**
 * Forwards plain connections on loopback to a TLS server, and records what the server sends. Closing it cuts its
 * clients off.
 */
final class TlsTap implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    TlsTap(int serverPort, Path ca) throws IOException {
        SocketFactory tls = TrustedCertificates.read(ca).context().getSocketFactory();
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    Socket client = listener.accept();
                    Socket server = tls.createSocket(InetAddress.getLoopbackAddress(), serverPort);
                    sockets.addAll(List.of(client, server));
                    Thread.ofPlatform().daemon().start(() -> copy(client, server, OutputStream.nullOutputStream()));
                    Thread.ofPlatform().daemon().start(() -> copy(server, client, received));
                }
            } catch (IOException closed) {
                // The tap or the server has ended.
            }
        });
    }

    private static void copy(Socket from, Socket to, OutputStream record) {
        try (from;
                to) {
            byte[] buffer = new byte[1 << 16];
            for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
                record.write(buffer, 0, length);
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException closed) {
            // One side has closed its connection, so both are closed.
        }
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    String received() {
        return received.toString(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
