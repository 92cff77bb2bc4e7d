package io.ibid.bench.server;

import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** A minimal WebSocket client for binary messages in frames below 64 KiB. Confined to one thread. */
final class WebSocket implements Closeable {
    private static final int FINAL = 0x80;
    private static final int CONTINUATION = 0;
    private static final int BINARY = 2;
    private static final int MASKED = 0x80;
    private static final int LENGTH_16_BITS = 126;
    private static final int MASK_BYTES = 4;

    private final HttpConnection connection;

    WebSocket(ServerProcess server, String path) throws IOException {
        connection = server.connect();
        try {
            connection.setReadTimeout(CONNECT_TIMEOUT_MS.intValue());
            connection.upgradeToWebSocket(path);
        } catch (IOException e) {
            connection.close();
            throw e;
        }
    }

    SocketChannel channel() {
        return connection.channel();
    }

    /** Whether a part of a message has been read from the channel already. */
    boolean hasBuffered() throws IOException {
        return connection.input().available() > 0;
    }

    byte[] receive() throws IOException {
        return receive(BINARY);
    }

    private byte[] receive(int expectedType) throws IOException {
        DataInputStream in = connection.input();
        int type = in.readUnsignedByte();
        int length = in.readUnsignedByte();
        if ((type & ~FINAL) != expectedType || length > LENGTH_16_BITS) {
            throw new IOException("unexpected WebSocket frame of type " + type + " and length code " + length);
        }
        byte[] message = new byte[length == LENGTH_16_BITS ? in.readUnsignedShort() : length];
        in.readFully(message);
        if ((type & FINAL) != 0) {
            return message;
        }
        byte[] rest = receive(CONTINUATION);
        return ByteBuffer.allocate(message.length + rest.length)
                .put(message)
                .put(rest)
                .array();
    }

    /** The mask is zero, which leaves the message as it is. */
    void send(byte[] message) throws IOException {
        boolean isShort = message.length < LENGTH_16_BITS;
        ByteBuffer frame = ByteBuffer.allocate((isShort ? 2 : 4) + MASK_BYTES + message.length);
        frame.put((byte) (FINAL | BINARY)).put((byte) (MASKED | (isShort ? message.length : LENGTH_16_BITS)));
        if (!isShort) {
            frame.putShort((short) message.length);
        }
        connection.write(frame.putInt(0).put(message).array());
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
