package io.ibid.cli.demo;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TCP proxy between two peers that can be cut. A peer that dials it reaches the far end, and every byte is counted.
 * Thread-safe.
 */
public final class Cable implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Cable.class);
    private static final int BUFFER_BYTES = 64 * 1024;

    private final String name;
    private volatile InetSocketAddress farEnd;
    private final ServerSocket nearEnd;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicLong receivedBytes = new AtomicLong();
    private final AtomicInteger links = new AtomicInteger();
    private final Passage passage;
    private volatile boolean cut;

    /** Forwards bytes from one end to the other. A slow or lossy cable has its own implementation. */
    public interface Passage {
        void forward(byte[] buffer, int length, OutputStream out) throws IOException;
    }

    /**
     * Creates a cable that forwards bytes unchanged.
     *
     * @param farEnd {@code host:port} of the peer that listens
     */
    public Cable(String name, String farEnd) {
        this(name, farEnd, (buffer, length, out) -> out.write(buffer, 0, length));
    }

    /**
     * Creates a cable with its own way of forwarding.
     *
     * @param passage is called by one thread for each link and direction
     */
    public Cable(String name, String farEnd, Passage passage) {
        this.name = name;
        this.passage = passage;
        this.farEnd = socketAddress(farEnd);
        try {
            this.nearEnd = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException("the demo cannot open a port", e);
        }
        Thread.ofVirtual().name("cable-" + name).start(this::accept);
    }

    private static InetSocketAddress socketAddress(String address) {
        int colon = address.lastIndexOf(':');
        return new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    String name() {
        return name;
    }

    /** Leads new connections to another far end, {@code host:port}. Existing links are not affected. */
    public void leadTo(String address) {
        farEnd = socketAddress(address);
    }

    /** Returns the address to dial instead of the far end. */
    public String address() {
        return "127.0.0.1:" + nearEnd.getLocalPort();
    }

    /** Returns the bytes of both directions since the start. */
    public long bytes() {
        return sentBytes() + receivedBytes();
    }

    /** Returns the bytes from the dialer to the far end since the start. */
    long sentBytes() {
        return sentBytes.get();
    }

    /** Returns the bytes from the far end to the dialer since the start. */
    long receivedBytes() {
        return receivedBytes.get();
    }

    boolean isCut() {
        return cut;
    }

    /**
     * Returns whether a connection runs through the cable now. After {@link #reconnect}, that is true only once the
     * dialer has retried.
     */
    boolean isConnected() {
        return !cut && !sockets.isEmpty();
    }

    /** Returns how many links were made since the start, including those that broke. */
    public int links() {
        return links.get();
    }

    /** Breaks the link, and rejects new connections until {@link #reconnect}. */
    public void cut() {
        cut = true;
        sockets.forEach(Cable::close);
    }

    public void reconnect() {
        cut = false;
    }

    private void accept() {
        while (!nearEnd.isClosed()) {
            try {
                Socket near = nearEnd.accept();
                if (cut) {
                    near.close();
                } else {
                    connect(near);
                }
            } catch (IOException e) {
                LOG.debug("{}: the dialer disconnected or the target is down: {}", name, e.getMessage());
            }
        }
    }

    private void connect(Socket near) throws IOException {
        Socket far = new Socket();
        sockets.add(near);
        sockets.add(far);
        try {
            far.connect(farEnd, 5_000);
            if (cut) { // the cable was cut while this connection was being opened
                throw new IOException("the cable was cut");
            }
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
        } catch (IOException e) {
            end(near, far);
            throw e;
        }
        links.incrementAndGet();
        Thread.ofVirtual().start(() -> pump(near, far, sentBytes));
        Thread.ofVirtual().start(() -> pump(far, near, receivedBytes));
    }

    private void pump(Socket from, Socket to, AtomicLong bytes) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            int length = in.read(buffer);
            while (length >= 0) {
                bytes.addAndGet(length);
                passage.forward(buffer, length, out);
                length = in.read(buffer);
            }
            end(from, to);
        } catch (IOException e) { // one side has failed, or the cable was cut; the other side sees a closed connection
            end(from, to);
        }
    }

    private void end(Socket one, Socket other) {
        sockets.remove(one);
        sockets.remove(other);
        close(one);
        close(other);
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close a socket", e);
        }
    }

    @Override
    public void close() {
        cut();
        try {
            nearEnd.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close a listening socket", e);
        }
    }
}
