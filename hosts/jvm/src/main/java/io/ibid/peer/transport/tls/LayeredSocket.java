package io.ibid.peer.transport.tls;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketImpl;

/**
 * The view of a connected socket that TLS gets, with streams of our choice. It has no descriptor through which a
 * provider could bypass the input stream, and TLS cannot close the socket through it.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized")
final class LayeredSocket extends Socket {
    private final Socket plain;
    private final InputStream input;
    private final OutputStream output;

    LayeredSocket(Socket plain, InputStream input, OutputStream output) throws SocketException {
        super((SocketImpl) null);
        this.plain = plain;
        this.input = input;
        this.output = output;
    }

    @Override
    public InputStream getInputStream() {
        return input;
    }

    @Override
    public OutputStream getOutputStream() {
        return output;
    }

    /** Returns any port but 0, because sessions are cached by it. */
    @Override
    public int getPort() {
        return 1;
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public boolean isClosed() {
        return plain.isClosed();
    }

    @Override
    public int getSoLinger() {
        return -1;
    }

    @Override
    public int getSoTimeout() throws SocketException {
        return plain.getSoTimeout();
    }

    @Override
    public void setSoTimeout(int timeoutMs) throws SocketException {
        plain.setSoTimeout(timeoutMs);
    }

    @Override
    public void shutdownInput() {}

    @Override
    public void shutdownOutput() throws IOException {
        plain.shutdownOutput();
    }

    @Override
    public boolean isOutputShutdown() {
        return plain.isOutputShutdown();
    }

    @Override
    public void close() {}
}
