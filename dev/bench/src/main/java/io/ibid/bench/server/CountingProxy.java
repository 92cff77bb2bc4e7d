package io.ibid.bench.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Forwards a device's connections to a server without TLS, and counts their TCP payload. A connection that begins with
 * an upgrade is the session's WebSocket, and the others carry logins and exchanges. Thread-safe.
 */
final class CountingProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 65_536;
    private static final String END_OF_HEAD = "\r\n\r\n";

    /** The bytes of the session in each direction, and those of logins and exchanges in both. */
    record Carried(long toDevice, long toServer, long ofLogins) {
        long total() {
            return toDevice + toServer + ofLogins;
        }
    }

    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final AtomicLong toDevice = new AtomicLong();
    private final AtomicLong toServer = new AtomicLong();
    private final AtomicLong ofLogins = new AtomicLong();
    private final int serverPort;

    CountingProxy(String serverUrl) throws IOException {
        serverPort = URI.create(serverUrl).getPort();
        start(this::accept);
    }

    String url() {
        return "http://" + BenchServer.HOST + ":" + listener.getLocalPort();
    }

    /** Returns the bytes since the previous call. */
    Carried take() {
        return new Carried(toDevice.getAndSet(0), toServer.getAndSet(0), ofLogins.getAndSet(0));
    }

    private void accept() throws IOException {
        while (!listener.isClosed()) {
            Socket device = listener.accept();
            start(() -> serve(device));
        }
    }

    private void serve(Socket device) throws IOException {
        try (device;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            String head = readRequestHead(device.getInputStream());
            boolean isSession = head.toLowerCase(Locale.ROOT).contains("upgrade: websocket");
            AtomicLong sent = isSession ? toServer : ofLogins;
            sent.addAndGet(head.length());
            server.getOutputStream().write(head.getBytes(StandardCharsets.ISO_8859_1));
            start(() -> forward(server, device, isSession ? toDevice : ofLogins));
            forward(device, server, sent);
        }
    }

    private static String readRequestHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf(END_OF_HEAD, head.length() - END_OF_HEAD.length()) < 0) {
            int next = in.read();
            if (next < 0) {
                break;
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private static void forward(Socket from, Socket to, AtomicLong bytes) throws IOException {
        try (to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[BUFFER_BYTES];
            InputStream in = from.getInputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                bytes.addAndGet(count);
                to.getOutputStream().write(buffer, 0, count);
            }
        }
    }

    private interface SocketWork {
        void run() throws IOException;
    }

    private static void start(SocketWork work) {
        Thread.ofPlatform().daemon().name("bench-proxy").start(() -> {
            try {
                work.run();
            } catch (SocketException closed) {
                // Closing a socket is what ends each of these threads.
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Open connections end when the device or the server closes them. */
    @Override
    public void close() throws IOException {
        listener.close();
    }
}
