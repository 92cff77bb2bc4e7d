package io.ibid.peer.transport.stream;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketImpl;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Presents a {@link MessagePipe} as a connected socket, which is what the JDK layers TLS over. The messages are the
 * pieces of a byte stream. It has no descriptor, and overrides just the methods that a layered {@code SSLSocket} and a
 * link call.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized")
public final class PipeSocket extends Socket {
    private final MessagePipe pipe;
    private final Input input = new Input();
    private final Output output = new Output();
    private final @Nullable InetSocketAddress remote;
    private volatile boolean isOutputShutdown;

    /** @param remote the other end of the TCP connection whose bytes the pipe carries; null if there is none */
    public PipeSocket(MessagePipe pipe, @Nullable InetSocketAddress remote) throws SocketException {
        super((SocketImpl) null);
        this.remote = remote;
        this.pipe = pipe;
    }

    @Override
    public InputStream getInputStream() {
        return input;
    }

    @Override
    public OutputStream getOutputStream() {
        return output;
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public @Nullable InetAddress getInetAddress() {
        return remote == null ? null : remote.getAddress();
    }

    @Override
    public @Nullable InetSocketAddress getRemoteSocketAddress() {
        return remote;
    }

    @Override
    public void setTcpNoDelay(boolean isOn) {}

    @Override
    public int getPort() {
        return 0;
    }

    @Override
    public int getSoLinger() {
        return -1;
    }

    @Override
    public int getSoTimeout() {
        return 0;
    }

    /** TLS sets a timeout only to skip unread input when it closes, and {@link Input} reports none as available. */
    @Override
    public void setSoTimeout(int timeoutMs) {}

    @Override
    public void shutdownInput() {}

    @Override
    public void shutdownOutput() throws IOException {
        isOutputShutdown = true;
        pipe.finish();
    }

    @Override
    public boolean isOutputShutdown() {
        return isOutputShutdown;
    }

    @Override
    public void close() throws IOException {
        pipe.close();
    }

    @Override
    public boolean isClosed() {
        return pipe.isClosed();
    }

    @Override
    public String toString() {
        return pipe.remoteAddress();
    }

    private final class Input extends InputStream {
        private byte[] message = new byte[0];
        private int position;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            while (length > 0 && position == message.length) {
                byte[] next = pipe.read();
                if (next == null) {
                    return -1;
                }
                message = next;
                position = 0;
            }
            int count = Math.min(length, message.length - position);
            System.arraycopy(message, position, into, offset, count);
            position += count;
            return count;
        }
    }

    private final class Output extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            pipe.write(List.of(new byte[] {(byte) value}));
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            pipe.write(MessagePipe.pieces(Arrays.copyOfRange(bytes, offset, offset + length)));
        }
    }
}
