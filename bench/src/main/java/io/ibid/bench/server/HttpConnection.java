package io.ibid.bench.server;

import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** A minimal HTTP/1.1 client on one connection. The JDK's client would take more processor time than the server. Confined to one thread. */
final class HttpConnection implements Closeable {
    private static final int READ_TIMEOUT_MS = 60_000;
    private static final int BUFFER_BYTES = 2_048;
    private static final String CONTENT_LENGTH = "content-length:";
    private static final String HOST_HEADER = "Host: " + BenchServer.HOST + "\r\n";

    private final int port;
    private final boolean hasTls;
    private Socket socket;
    private @Nullable LightTls tls;
    private DataInputStream in;

    private HttpConnection(int port, boolean hasTls) throws IOException {
        this.port = port;
        this.hasTls = hasTls;
        connect();
    }

    static HttpConnection plain(int port) throws IOException {
        return new HttpConnection(port, false);
    }

    static HttpConnection secure(int port) throws IOException {
        return new HttpConnection(port, true);
    }

    private void connect() throws IOException {
        socket = hasTls ? SocketChannel.open().socket() : new Socket(Proxy.NO_PROXY);
        try {
            socket.connect(
                    new InetSocketAddress(InetAddress.getAllByName(BenchServer.HOST)[0], port),
                    CONNECT_TIMEOUT_MS.intValue());
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(CONNECT_TIMEOUT_MS.intValue());
            tls = hasTls ? LightTls.connect(channel()) : null;
            socket.setSoTimeout(READ_TIMEOUT_MS);
            in = new DataInputStream(
                    tls != null ? tls : new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    String get(String path) throws IOException {
        return exchange("GET " + path + " HTTP/1.1\r\n" + HOST_HEADER + "\r\n", 200);
    }

    /** @param json ASCII */
    String post(String path, String json) throws IOException {
        return exchange(
                "POST " + path + " HTTP/1.1\r\n" + HOST_HEADER + "Authorization: Bearer " + BenchServer.SECRET
                        + "\r\nContent-Type: application/json\r\nContent-Length: " + json.length() + "\r\n\r\n" + json,
                200);
    }

    /** Afterwards the connection carries WebSocket frames, through {@link #input} and {@link #write}. */
    void upgradeToWebSocket(String path) throws IOException {
        exchange(
                "GET " + path + " HTTP/1.1\r\n" + HOST_HEADER + "Connection: Upgrade\r\nUpgrade: websocket\r\n"
                        + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n",
                101);
    }

    void setReadTimeout(int timeoutMs) throws IOException {
        socket.setSoTimeout(timeoutMs);
    }

    /** Only with TLS. */
    SocketChannel channel() {
        return socket.getChannel();
    }

    DataInputStream input() {
        return in;
    }

    void write(byte[] bytes) throws IOException {
        if (tls != null) {
            tls.write(bytes);
        } else {
            socket.getOutputStream().write(bytes);
        }
    }

    /** Returns the body of the response, which must have a Content-Length unless it is empty. */
    private String exchange(String request, int expectedStatus) throws IOException {
        write(request.getBytes(UTF_8));
        String status = readLine();
        int length = 0;
        boolean isLast = false;
        for (String header = readLine(); !header.isEmpty(); header = readLine()) {
            isLast |= header.equalsIgnoreCase("connection: close");
            if (header.regionMatches(true, 0, CONTENT_LENGTH, 0, CONTENT_LENGTH.length())) {
                length = Integer.parseInt(
                        header.substring(CONTENT_LENGTH.length()).strip());
            }
        }
        String body = new String(in.readNBytes(length), UTF_8);
        if (!status.startsWith("HTTP/1.1 " + expectedStatus)) {
            throw new IOException("the server responded with " + status + ": " + body);
        }
        if (isLast) { // the server ends a connection after a slow statement
            close();
            connect();
        }
        return body;
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.readUnsignedByte(); next != '\n'; next = in.readUnsignedByte()) {
            if (next != '\r') {
                line.append((char) next);
            }
        }
        return line.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
