package io.ibid.server.forward;

import static io.ibid.server.threshold.ForwardingThreshold.MEMBER_TIMEOUT_MS;

import io.ibid.core.value.ByteWriter;
import io.ibid.peer.platform.Watchdog;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.server.http.BlockInputStream;
import io.ibid.server.tls.ClusterTls;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TLS connection to another server. Its calls block, which lets a forwarder know whether a request was sent, and so
 * distinguish a safe retry from an unknown outcome. One thread reads and one writes; any thread may close the
 * connection, or ask how long it has been waiting.
 */
final class MemberConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberConnection.class);
    private static final int TLS_RECORD_BYTES = 16 << 10;

    private final String address;
    private final SocketChannel channel;
    private final InputStream in = new BufferedInputStream(
            new BlockInputStream() {
                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                    return receive(bytes, offset, length);
                }
            },
            TLS_RECORD_BYTES);
    private @Nullable SSLSocket socket;
    private Runnable onSilence = () -> {};

    /** The number of threads that are waiting for the other server. */
    private final AtomicInteger waiting = new AtomicInteger();

    private volatile long lastReceivedNs = System.nanoTime();
    private volatile @Nullable String abortReason;

    MemberConnection(String address) throws IOException {
        this.address = address;
        this.channel = SocketChannel.open();
    }

    String address() {
        return address;
    }

    void connect(ClusterTls tls) throws IOException {
        PeerAddress remote = PeerAddress.parse(address);
        waiting.incrementAndGet();
        try (Watchdog timeout = timeout()) {
            Socket plain = channel.socket();
            plain.setTcpNoDelay(true);
            plain.setKeepAlive(true);
            plain.connect(new InetSocketAddress(InetAddress.getByName(remote.host()), remote.port()));
            SSLSocket secured = tls.secure(plain);
            secured.startHandshake();
            socket = secured;
        } catch (IOException e) {
            throw explained(e);
        } finally {
            waiting.decrementAndGet();
        }
    }

    /** Aborts this connection unless the result is closed in time. */
    Watchdog timeout() {
        return new Watchdog(MEMBER_TIMEOUT_MS, () -> abort("no response within " + MEMBER_TIMEOUT_MS.value() + " ms"));
    }

    /** Returns the bytes from the other server. Every response is framed, so the end of the stream is an exception. */
    InputStream in() {
        return in;
    }

    /**
     * Runs a task on the reading thread each time a read has waited for this period. A period of 0 turns that off. The
     * task may throw.
     */
    void whileSilent(int periodMs, Runnable task) throws IOException {
        try {
            socket().setSoTimeout(periodMs);
        } catch (IOException e) {
            throw explained(e);
        }
        onSilence = task;
    }

    private int receive(byte[] bytes, int offset, int length) throws IOException {
        waiting.incrementAndGet();
        try {
            while (true) {
                try {
                    int count = socket().getInputStream().read(bytes, offset, length);
                    if (count < 0) {
                        throw new EOFException("the connection was closed");
                    }
                    lastReceivedNs = System.nanoTime();
                    return count;
                } catch (SocketTimeoutException silent) {
                    onSilence.run();
                }
            }
        } catch (IOException e) {
            throw explained(e);
        } finally {
            waiting.decrementAndGet();
        }
    }

    /** Sends the pieces with one write. */
    void send(byte[]... pieces) throws IOException {
        ByteWriter all = new ByteWriter();
        for (byte[] piece : pieces) {
            all.bytes(piece);
        }
        waiting.incrementAndGet();
        try {
            socket().getOutputStream().write(all.toByteArray());
        } catch (IOException e) {
            throw explained(e);
        } finally {
            waiting.decrementAndGet();
        }
    }

    private SSLSocket socket() {
        return Objects.requireNonNull(socket, "not connected");
    }

    private IOException explained(IOException failure) {
        String reason = abortReason;
        return reason == null ? failure : new IOException(reason, failure);
    }

    /**
     * Returns whether a thread is waiting for the other server, and that server has sent nothing since the given time.
     */
    boolean isSilentSince(long nanos) {
        return waiting.get() > 0 && lastReceivedNs - nanos < 0;
    }

    long idleMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastReceivedNs);
    }

    /**
     * Returns whether the other server has closed this idle connection. A request that was sent into it would have an
     * unknown outcome.
     */
    boolean isStale() {
        try {
            channel.configureBlocking(false);
            int count = channel.read(ByteBuffer.allocate(1));
            channel.configureBlocking(true);
            return count != 0;
        } catch (IOException reset) {
            return true;
        }
    }

    /** Closes the connection. The threads that use it fail with this reason. */
    void abort(String reason) {
        abortReason = reason;
        close();
    }

    /** Closes the plain socket, because closing the TLS socket would wait for a blocked writer. */
    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.warn("Cannot close the connection to the server {}: {}", address, e.getMessage());
        }
    }
}
