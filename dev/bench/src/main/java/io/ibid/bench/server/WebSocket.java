package io.ibid.bench.server;

import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;

import io.ibid.peer.transport.http.WebSocketFrame;
import io.ibid.peer.transport.http.WebSocketReader;
import io.ibid.peer.transport.stream.InflowMeter;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.SocketChannel;

/** A minimal WebSocket client for binary messages. Confined to one thread. */
final class WebSocket implements Closeable {
    private final HttpConnection connection;
    private final WebSocketReader reader;

    WebSocket(ServerProcess server, String path) throws IOException {
        connection = server.connect();
        try {
            connection.setReadTimeout(CONNECT_TIMEOUT_MS.intValue());
            connection.upgradeToWebSocket(path);
        } catch (IOException e) {
            connection.close();
            throw e;
        }
        reader = new WebSocketReader(connection.input(), new InflowMeter(), ping -> {}); // Ibid's server sends no pings
    }

    SocketChannel channel() {
        return connection.channel();
    }

    /** Returns whether a part of a message has already been read from the channel. */
    boolean hasBuffered() throws IOException {
        return connection.input().available() > 0;
    }

    byte[] receive() throws IOException {
        byte[] message = reader.read();
        if (message == null) {
            throw new EOFException("the server has closed the WebSocket");
        }
        return message;
    }

    void send(byte[] message) throws IOException {
        connection.write(new WebSocketFrame(WebSocketFrame.BINARY, true, message).encode(WebSocketFrame.ZERO_MASK));
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
