package io.ibid.bench.server;

import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.peer.transport.http.Response;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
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
    private static final String HOST_HEADER = "Host: " + BenchServer.HOST + "\r\n";

    private final int port;
    private final Kind kind;
    private Socket socket;
    private InputStream in;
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
                in = tls;
                out = tls::write;
            } else {
                InputStream plain = stream == null ? socket.getInputStream() : stream;
                in = new BufferedInputStream(plain, BUFFER_BYTES);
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

    /** Runs a statement as the operator. It must need no escapes in JSON. */
    void execute(String statement, String argumentsJson) throws IOException {
        post(BenchServer.EXECUTE_PATH, "{\"statement\":\"" + statement + "\",\"args\":" + argumentsJson + "}");
    }

    /** Upgrades the connection, which then carries WebSocket frames through {@link #input} and {@link #write}. */
    void upgradeToWebSocket(String path) throws IOException {
        exchange(
                "GET " + path + " HTTP/1.1\r\n" + HOST_HEADER + "Connection: Upgrade\r\nUpgrade: websocket\r\n"
                        + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n",
                101);
    }

    void setReadTimeout(int timeoutMs) throws IOException {
        socket.setSoTimeout(timeoutMs);
    }

    /** Returns the channel. Not available for {@link Kind#SOCKET}. */
    SocketChannel channel() {
        return socket.getChannel();
    }

    InputStream input() {
        return in;
    }

    void write(byte[] bytes) throws IOException {
        out.write(bytes);
    }

    /** Returns the body of the response. */
    private String exchange(String request, int expectedStatus) throws IOException {
        write(request.getBytes(UTF_8));
        Response response = Response.read(in);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        response.readBody(in, bytes);
        String body = bytes.toString(UTF_8);
        if (response.status() != expectedStatus) {
            throw new IOException("the server responded with status " + response.status() + ": " + body);
        }
        if (!response.keepsConnection()) { // the server ends a connection after a slow statement
            close();
            connect();
        }
        return body;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
