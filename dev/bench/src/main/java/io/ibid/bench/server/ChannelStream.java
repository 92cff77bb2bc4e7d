package io.ibid.bench.server;

import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;

import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/**
 * Reads and writes a channel that blocks during its handshake, and later belongs to a {@link Poller}. From then on it
 * spins for the rest of a message, which is rare, since the messages are short. Used by one thread at a time.
 */
final class ChannelStream extends InputStream {
    private final SocketChannel channel;

    ChannelStream(SocketChannel channel) {
        this.channel = channel;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (channel.isBlocking()) {
            return channel.socket().getInputStream().read(bytes, offset, length); // has the socket's timeout
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, length);
        int count = channel.read(buffer);
        for (long startNs = System.nanoTime(); count == 0 && length > 0; count = channel.read(buffer)) {
            spin(startNs);
        }
        return count;
    }

    void write(byte[] bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        long startNs = System.nanoTime();
        for (channel.write(buffer); buffer.hasRemaining(); channel.write(buffer)) {
            spin(startNs);
        }
    }

    private static void spin(long startNs) throws SocketTimeoutException {
        if (CONNECT_TIMEOUT_MS.isExceededBy((System.nanoTime() - startNs) / 1_000_000)) {
            throw new SocketTimeoutException("the connection has stalled inside a message");
        }
        Thread.onSpinWait();
    }
}
