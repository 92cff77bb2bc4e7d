package io.ibid.bench.server;

import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.channels.SocketChannel;

/**
 * A minimal HTTP/1.1 client on one connection. The JDK's client would take more processor time than the server.
 * Confined to one thread.
 */
final class HttpConnection implements Closeable {
    private static final int READ_TIMEOUT_MS = 60_000;
    private static final int BUFFER_BYTES = 2_048;
    private static final String CONTENT_LENGTH = "content-length:";
    private static final String HOST_HEADER = "Host: " + BenchServer.HOST + "\r\n";

    private final int port;
    private final Kind kind;
    private Socket socket;
    private DataInputStream in;
    private Output out;

    enum Kind {
        /** A plain socket, which is cheapest for a platform thread. */
        SOCKET,
        /** A plain channel, which a {@link Poller} can take over. */
        CHANNEL,
        TLS_CHANNEL
    }

    private interface Output {
        void write(byte[] bytes) throws IOException;
    }

    HttpConnection(int port, Kind kind) throws IOException {
        this.port = port;
        this.kind = kind;
        connect();
    }

    private void connect() throws IOException {
        socket = kind == Kind.SOCKET
                ? new Socket(Proxy.NO_PROXY)
                : SocketChannel.open().socket();
        try {
            socket.connect(
                    new InetSocketAddress(InetAddress.getAllByName(BenchServer.HOST)[0], port),
                    CONNECT_TIMEOUT_MS.intValue());
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(CONNECT_TIMEOUT_MS.intValue());
            ChannelStream stream = kind == Kind.SOCKET ? null : new ChannelStream(channel());
            if (stream != null && kind == Kind.TLS_CHANNEL) {
                TlsStream tls = new TlsStream(stream);
                in = new DataInputStream(tls);
                out = tls::write;
            } else {
                InputStream plain = stream == null ? socket.getInputStream() : stream;
                in = new DataInputStream(new BufferedInputStream(plain, BUFFER_BYTES));
                out = stream == null ? socket.getOutputStream()::write : stream::write;
            }
            socket.setSoTimeout(READ_TIMEOUT_MS);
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
        return post(path, BenchServer.SECRET, json);
    }

    String post(String path, String key, String json) throws IOException {
        return exchange(
                "POST " + path + " HTTP/1.1\r\n" + HOST_HEADER + "Authorization: Bearer " + key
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

    /** Not for {@link Kind#SOCKET}. */
    SocketChannel channel() {
        return socket.getChannel();
    }

    DataInputStream input() {
        return in;
    }

    void write(byte[] bytes) throws IOException {
        out.write(bytes);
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
