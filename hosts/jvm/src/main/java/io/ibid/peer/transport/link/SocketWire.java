package io.ibid.peer.transport.link;

import static io.ibid.core.threshold.TransportThreshold.LINK_POOLED_WRITE_MAX_BYTES;
import static io.ibid.core.threshold.TransportThreshold.LINK_POOLED_WRITE_MIN_BYTES;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Inflow;
import io.ibid.core.env.LinkProfile;
import io.ibid.peer.transport.stream.InflowMeter;
import io.ibid.peer.transport.tls.Proof;
import io.ibid.peer.transport.tls.Tls;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Carries frames over a TCP or TLS socket, each prefixed by its length. */
public final class SocketWire implements Wire {

    /** A pool of buffers for large writes, shared by all connections. For a small write, a new array is cheaper. */
    private static final Queue<byte[]> LARGE = new ArrayBlockingQueue<>(4);

    private final Socket plain;
    /** The plain socket, or the TLS socket on top of it. */
    private final Socket socket;

    private final Proof proof;
    private final Path path;
    private final InflowMeter meter;
    private final FrameStream frames;

    /**
     * Describes the connection below the socket.
     *
     * @param isConfigured whether this side dialled a configured address. Only then is the remote peer's claim to be a
     *     server believed
     */
    record Path(String remoteAddress, String transport, LinkProfile profile, boolean isConfigured) {}

    /** Creates a wire without TLS. */
    SocketWire(Socket plain, Proof proof, Path path) throws IOException {
        this.plain = plain;
        this.socket = plain;
        this.proof = proof;
        this.path = path;
        this.meter = new InflowMeter();
        this.frames = new FrameStream(meter.counting(plain.getInputStream()));
    }

    SocketWire(Socket plain, Tls.Secured secured, Path path) throws IOException {
        this.plain = plain;
        this.socket = secured.socket();
        this.proof = secured.proof();
        this.path = path;
        this.meter = secured.meter();
        this.frames = new FrameStream(socket.getInputStream());
    }

    @Override
    public Inflow inflow() {
        return meter.read();
    }

    @Override
    public long write(List<byte[]> frames) throws IOException {
        int length = 0;
        for (byte[] frame : frames) {
            length += FrameStream.HEADER_BYTES + frame.length;
        }
        byte[] gathered = take(length);
        int at = 0;
        for (byte[] frame : frames) {
            at = append(gathered, at, frame);
        }
        socket.getOutputStream().write(gathered, 0, length);
        if (gathered.length == LINK_POOLED_WRITE_MAX_BYTES.value()) {
            LARGE.offer(gathered);
        }
        return length;
    }

    private static byte[] take(int length) {
        if (!LINK_POOLED_WRITE_MIN_BYTES.isReachedBy(length) || LINK_POOLED_WRITE_MAX_BYTES.isExceededBy(length)) {
            return new byte[length];
        }
        byte[] shared = LARGE.poll();
        return shared == null || shared.length < length ? new byte[LINK_POOLED_WRITE_MAX_BYTES.intValue()] : shared;
    }

    private static int append(byte[] gathered, int at, byte[] frame) {
        gathered[at] = (byte) (frame.length >>> 24);
        gathered[at + 1] = (byte) (frame.length >>> 16);
        gathered[at + 2] = (byte) (frame.length >>> 8);
        gathered[at + 3] = (byte) frame.length;
        System.arraycopy(frame, 0, gathered, at + FrameStream.HEADER_BYTES, frame.length);
        return at + FrameStream.HEADER_BYTES + frame.length;
    }

    @Override
    public byte @Nullable [] read() throws IOException {
        return frames.next();
    }

    @Override
    public long bytesOf(byte[] frame) {
        return (long) FrameStream.HEADER_BYTES + frame.length;
    }

    @Override
    public void finish() throws IOException {
        socket.shutdownOutput();
        if (!plain.isOutputShutdown()) { // TLS leaves the plain socket alone
            plain.shutdownOutput();
        }
    }

    /**
     * Closes the plain socket. Closing the TLS socket would wait for a writer, which may be blocked by a remote peer
     * that does not read.
     */
    @Override
    public void close() throws IOException {
        plain.close();
    }

    @Override
    public boolean isClosed() {
        return plain.isClosed();
    }

    @Override
    public String remoteAddress() {
        return path.remoteAddress();
    }

    @Override
    public String transport() {
        return path.transport();
    }

    @Override
    public LinkProfile profile() {
        return path.profile();
    }

    Proof proof() {
        return proof;
    }

    @Override
    public byte[] credential() {
        return proof.credential();
    }

    @Override
    public Grant authenticate(byte[] peerKey, boolean claimsServer, byte[] credential) {
        return proof.authenticate(peerKey, claimsServer && path.isConfigured(), credential);
    }
}
