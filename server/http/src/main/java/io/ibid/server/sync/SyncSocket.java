package io.ibid.server.sync;

import static io.ibid.core.threshold.TransportThreshold.LINK_FRAME_BYTES;
import static io.ibid.server.threshold.ServerThreshold.WEBSOCKET_QUEUED_FRAMES;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.socket.PeerInfo;
import io.helidon.webserver.ServerConnectionException;
import io.helidon.websocket.WsCloseCodes;
import io.helidon.websocket.WsListener;
import io.helidon.websocket.WsSession;
import io.ibid.core.auth.Grant;
import io.ibid.core.env.Inflow;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.Message;
import io.ibid.peer.transport.link.Wire;
import io.ibid.peer.transport.stream.MessagePipe;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.server.auth.DeviceCredentials.HelloVerifier;
import io.ibid.server.http.ClientWatch;
import io.ibid.server.http.Connection;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One WebSocket of a device, as a {@link Wire} of frames. The web server reads on the connection's thread. When the
 * session does not take the frames, that thread blocks, and TCP passes the backpressure on to the device.
 */
final class SyncSocket implements WsListener, Wire {

    private static final int HEADER_BYTES_SMALL = 2;
    private static final int HEADER_BYTES_MEDIUM = 4;
    private static final int HEADER_BYTES_LARGE = 10;
    private static final int SMALL_MAX = 125;
    private static final int MEDIUM_MAX = 65_535;
    private static final int MASK_BYTES = 4;
    private static final int FRAME_BYTES_MIN = 2;
    private static final byte[] END = new byte[0];

    private final HelloVerifier verifier;
    private final Consumer<? super Wire> opened;

    /** The device's address, or null to use the address of the connection. */
    private final @Nullable PeerAddress client;

    private final int messageBytesMin;
    private final BlockingQueue<byte[]> frames = new ArrayBlockingQueue<>(WEBSOCKET_QUEUED_FRAMES.intValue());
    private final SocketInflow inflow = new SocketInflow(ClientWatch.current()::bufferedBytes);
    private byte[] partial = new byte[0];
    private boolean hasFirstFrame;
    private volatile @Nullable WsSession session;
    private volatile @Nullable Thread connection;
    private volatile @Nullable String failure;
    /** Whether the connection has ended, so that nothing more can be sent. */
    private volatile boolean gone;

    private volatile boolean ended;
    private volatile boolean closed;

    /**
     * Creates the socket of a directly connected device.
     *
     * @param opened receives the wire once the connection is open
     */
    SyncSocket(HelloVerifier verifier, Consumer<Wire> opened) {
        this(verifier, opened, null, FRAME_BYTES_MIN);
    }

    /**
     * Creates the socket of a device that another server may be forwarding.
     *
     * @param client the device's address
     */
    SyncSocket(HelloVerifier verifier, Consumer<Wire> opened, PeerAddress client) {
        this(verifier, opened, client, FRAME_BYTES_MIN);
    }

    private SyncSocket(
            HelloVerifier verifier, Consumer<? super Wire> opened, @Nullable PeerAddress client, int messageBytesMin) {
        this.verifier = verifier;
        this.opened = opened;
        this.client = client;
        this.messageBytesMin = messageBytesMin;
    }

    /**
     * Returns a socket whose messages are the pieces of a byte stream. The protocol inside authenticates the remote
     * peer.
     */
    static SyncSocket ofBytes(Consumer<MessagePipe> opened) {
        return new SyncSocket(
                (device, credential) -> {
                    throw new IllegalStateException("a WebSocket that carries a byte stream has no logins");
                },
                opened,
                null,
                1);
    }

    // ---- events of the web server, on the connection's thread

    @Override
    public void onOpen(WsSession open) {
        Thread reading = Thread.currentThread();
        session = open;
        connection = reading;
        Connection accepted = Connection.current();
        Thread.ofVirtual().name("ibid-socket-end").start(() -> awaitEnd(reading, accepted));
        opened.accept(this);
    }

    /**
     * Waits for the connection's thread to end. The web server reports a remote peer that closes the WebSocket, but not
     * a broken connection, whose thread just ends.
     */
    private void awaitEnd(Thread reading, @Nullable Connection accepted) {
        try {
            reading.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        gone = true;
        end();
        if (accepted != null) {
            accepted.unclaim();
        }
    }

    @Override
    public void onMessage(WsSession from, BufferData data, boolean last) {
        if (!closed) {
            take(from, data, last);
        }
        terminateIfClosed(from);
    }

    /**
     * Ends the connection after {@link #close}. That method has interrupted this thread, but the web server may lose
     * the interrupt before it reads again.
     */
    private void terminateIfClosed(WsSession from) {
        if (closed) {
            from.terminate();
        }
    }

    private void take(WsSession from, BufferData data, boolean last) {
        byte[] more = data.readBytes();
        inflow.onFrame(more.length);
        if (LINK_FRAME_BYTES.isExceededBy((long) partial.length + more.length)) {
            reject(from, "a WebSocket message exceeds the limit of " + LINK_FRAME_BYTES.value() + " bytes");
            return;
        }
        byte[] all = Arrays.copyOf(partial, partial.length + more.length);
        System.arraycopy(more, 0, all, partial.length, more.length);
        partial = last ? END : all;
        if (last && all.length < messageBytesMin) {
            reject(from, "a WebSocket message of " + all.length + " bytes is too short for a frame");
        } else if (last) {
            if (!hasFirstFrame) {
                hasFirstFrame = true;
                prepareHello(all);
            }
            put(all);
        }
    }

    private void prepareHello(byte[] frame) {
        try {
            FrameReader reader = new FrameReader();
            reader.open(frame);
            if (reader.next() instanceof Message.Hello hello) {
                verifier.prepare(hello.credential());
            }
        } catch (IbidException noHello) {
            // The session reads the same frame, and reports what is wrong with it.
        }
    }

    @Override
    public void onMessage(WsSession from, String text, boolean last) {
        reject(from, "received a text message; sync frames must be binary");
        terminateIfClosed(from);
    }

    @Override
    public void onPing(WsSession from, BufferData data) {
        from.pong(data);
    }

    @Override
    public void onClose(WsSession from, int status, String reason) {
        gone = true;
        end();
    }

    @Override
    public void onError(WsSession from, Throwable error) {
        gone = true;
        fail(String.valueOf(error.getMessage()));
    }

    private void put(byte[] frame) {
        WEBSOCKET_QUEUED_FRAMES.observe(frames.remainingCapacity() == 0);
        try {
            while (!closed && !frames.offer(frame, 1, TimeUnit.SECONDS)) {
                // The session is busy, so try again.
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            end();
        }
    }

    /**
     * Closes the socket with an error. It sends a close frame first, because the JDK's client can miss the end of a
     * connection without one.
     */
    private void reject(WsSession from, String why) {
        from.close(WsCloseCodes.VIOLATED_POLICY, why);
        fail(why);
    }

    private void fail(String why) {
        failure = why;
        end();
        close();
    }

    /** Marks the end of the input. The queued frames are still read first. */
    private void end() {
        ended = true;
        frames.offer(END);
    }

    // ---- Wire

    @Override
    @SuppressWarnings("ReferenceEquality") // the end marker is a single object
    public byte @Nullable [] read() throws IOException {
        try {
            byte[] frame = ended ? frames.poll() : frames.take();
            if (frame != null && frame != END) {
                return frame;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        String why = failure;
        if (why != null) {
            throw new IOException(why);
        }
        return null;
    }

    @Override
    public long write(List<byte[]> outgoing) throws IOException {
        WsSession open = session;
        if (open == null || closed) {
            throw new EOFException("the WebSocket is closed");
        }
        long length = 0;
        for (byte[] frame : outgoing) {
            // A device sees the bytes of a plain connection as they come, but only whole TLS records. Each fragment is
            // one.
            List<byte[]> fragments = open.socketContext().isSecure() ? MessagePipe.pieces(frame) : List.of(frame);
            for (int i = 0; i < fragments.size(); i++) {
                try {
                    open.send(BufferData.create(fragments.get(i)), i == fragments.size() - 1);
                } catch (ServerConnectionException e) {
                    throw broken(e);
                }
                length += header(fragments.get(i));
            }
        }
        return length;
    }

    private static IOException broken(ServerConnectionException failure) {
        Throwable cause = failure.getCause() instanceof UncheckedIOException unchecked ? unchecked.getCause() : null;
        return cause instanceof IOException io ? io : new IOException(failure.getMessage(), failure);
    }

    private static long header(byte[] frame) {
        return (long) frame.length
                + (frame.length <= SMALL_MAX
                        ? HEADER_BYTES_SMALL
                        : frame.length <= MEDIUM_MAX ? HEADER_BYTES_MEDIUM : HEADER_BYTES_LARGE);
    }

    @Override
    public long bytesOf(byte[] frame) {
        return header(frame) + MASK_BYTES;
    }

    @Override
    public Inflow inflow() {
        return inflow.read();
    }

    @Override
    public void finish() throws IOException {
        WsSession open = session;
        if (open != null && !gone) {
            try {
                open.close(WsCloseCodes.NORMAL_CLOSE, "");
            } catch (ServerConnectionException e) {
                throw broken(e);
            }
        }
    }

    /**
     * Closes the connection by interrupting its thread. This writes nothing, because the remote peer may have stopped
     * reading.
     */
    @Override
    public void close() {
        closed = true;
        end();
        Thread reading = connection;
        if (reading != null) {
            reading.interrupt();
        }
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    private PeerInfo remote() {
        WsSession open = session;
        if (open == null) {
            throw new IllegalStateException("the WebSocket is not open yet");
        }
        return open.socketContext().remotePeer();
    }

    @Override
    public String remoteAddress() {
        return "ws " + (client != null ? client.host() + ":" + client.port() : remote().host() + ":" + remote().port());
    }

    @Override
    public String transport() {
        return "websocket";
    }

    @Override
    public LinkProfile profile() {
        return LinkProfile.WEBSOCKET;
    }

    @Override
    public Grant authenticate(byte[] peerKey, boolean claimsServer, byte[] credential) {
        if (claimsServer) {
            throw new IbidException(
                    ErrorCode.AUTHENTICATION_FAILED, "a peer that logged in as a device announced itself as a server");
        }
        return verifier.verify(PeerKey.of(peerKey), credential);
    }
}
