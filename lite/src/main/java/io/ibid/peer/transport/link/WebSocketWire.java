package io.ibid.peer.transport.link;

import static io.ibid.core.threshold.TransportThreshold.LINK_FRAME_BYTES;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Inflow;
import io.ibid.core.env.LinkProfile;
import io.ibid.peer.transport.login.WebClient;
import io.ibid.peer.transport.stream.InflowMeter;
import io.ibid.peer.transport.stream.MessagePipe;
import io.ibid.peer.transport.stream.ServerAddress;
import java.io.IOException;
import java.net.URI;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Frames over a WebSocket that this side has dialled, one binary message each. What is not read yet is bounded by asking for one at a time. */
public final class WebSocketWire implements Wire, WebSocket.Listener {

    private static final int HEADER_BYTES_SMALL = 2;
    private static final int HEADER_BYTES_MEDIUM = 4;
    private static final int HEADER_BYTES_LARGE = 10;
    private static final int SMALL_MAX = 125;
    private static final int MEDIUM_MAX = 65_535;
    private static final int MASK_BYTES = 4;

    private final ServerAddress address;

    private final byte[] credential;
    private final Runnable refused;

    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final InflowMeter meter = new InflowMeter();
    private byte[] partial = new byte[0];
    private boolean hasWritten;
    private volatile boolean closed;
    private volatile @Nullable WebSocket socket;

    private sealed interface Event {
        @SuppressWarnings("ArrayRecordComponent")
        record Frame(byte[] bytes) implements Event {}

        record End(@Nullable IOException failure) implements Event {}
    }

    private WebSocketWire(ServerAddress address, byte[] credential, Runnable refused) {
        this.address = address;

        this.credential = credential;
        this.refused = refused;
    }

    /**
     * Connects. Blocks until the upgrade has succeeded, failed or timed out.
     *
     * @param refused called when the remote peer does not accept the credential; must not block
     */
    public static WebSocketWire dial(WebClient client, ServerAddress address, byte[] credential, Runnable refused)
            throws IOException {
        return new WebSocketWire(address, credential, refused).connect(client, address.uri());
    }

    /** As {@link #dial}, for the WebSocket in which small peers run TLS. Returns null if there is none, as at a server or a peer of an earlier release. */
    public static @Nullable MessagePipe dialPeer(WebClient client, ServerAddress address) throws IOException {
        try {
            return new WebSocketWire(address, new byte[0], () -> {}).connect(client, address.peerUri());
        } catch (WebSocketHandshakeException refused) {
            return null;
        }
    }

    private WebSocketWire connect(WebClient client, URI uri) throws IOException {
        try {
            socket = client.newWebSocket(uri).buildAsync(uri, this).join();
        } catch (CompletionException e) {
            throw failure(e);
        }
        return this;
    }

    private static IOException failure(CompletionException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        return cause instanceof IOException io ? io : new IOException(cause.toString(), cause);
    }

    private WebSocket socket() throws IOException {
        WebSocket open = socket;
        if (open == null) {
            throw new IOException("the WebSocket is not open");
        }
        return open;
    }

    // ---- what the library tells, one after the other

    @Override
    public @Nullable CompletionStage<?> onBinary(WebSocket from, ByteBuffer data, boolean last) {
        int more = data.remaining();
        meter.count(more);
        if (LINK_FRAME_BYTES.isExceededBy((long) partial.length + more)) {
            events.add(new Event.End(new FrameException(
                    "a WebSocket message exceeds the limit of " + LINK_FRAME_BYTES.value() + " bytes")));
            from.abort();
            return null;
        }
        byte[] all = Arrays.copyOf(partial, partial.length + more);
        data.get(all, partial.length, more);
        if (!last) {
            partial = all;
            from.request(1);
            return null;
        }
        partial = new byte[0];
        if (all.length < FrameCodec.PREFIX_BYTES) {
            events.add(new Event.End(
                    new FrameException("a WebSocket message of " + all.length + " bytes is too short for a frame")));
            from.abort();
            return null;
        }
        events.add(new Event.Frame(all));
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
        events.add(new Event.End(new FrameException("received a text message; sync frames must be binary")));
        from.abort();
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
        events.add(new Event.End(null));
        // Answered only when our own direction is finished.
        return new CompletableFuture<Void>();
    }

    @Override
    public void onError(WebSocket from, Throwable error) {
        events.add(new Event.End(
                closed ? null : error instanceof IOException io ? io : new IOException(error.toString(), error)));
    }

    // ---- Wire

    @Override
    public byte @Nullable [] read() throws IOException {
        try {
            return switch (events.take()) {
                case Event.Frame(byte[] bytes) -> {
                    socket().request(1);
                    yield bytes;
                }
                case Event.End(IOException failure) -> {
                    events.add(new Event.End(null));
                    if (failure != null) {
                        throw failure;
                    }
                    yield null;
                }
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public long write(List<byte[]> frames) throws IOException {
        long length = 0;
        try {
            for (byte[] frame : frames) {
                // HELLO stays whole, because a server finds the database by the first fragment.
                List<byte[]> fragments = hasWritten ? MessagePipe.pieces(frame) : List.of(frame);
                hasWritten = true;
                for (int i = 0; i < fragments.size(); i++) {
                    socket().sendBinary(ByteBuffer.wrap(fragments.get(i)), i == fragments.size() - 1)
                            .join();
                    length += bytesOf(fragments.get(i)) + MASK_BYTES;
                }
            }
        } catch (CompletionException e) {
            throw failure(e);
        }
        return length;
    }

    @Override
    public long bytesOf(byte[] frame) {
        return (long) frame.length
                + (frame.length <= SMALL_MAX
                        ? HEADER_BYTES_SMALL
                        : frame.length <= MEDIUM_MAX ? HEADER_BYTES_MEDIUM : HEADER_BYTES_LARGE);
    }

    @Override
    public Inflow inflow() {
        return meter.read();
    }

    @Override
    public void finish() throws IOException {
        try {
            socket().sendClose(WebSocket.NORMAL_CLOSURE, "").join();
        } catch (CompletionException e) {
            throw failure(e);
        }
    }

    @Override
    public void close() {
        closed = true;
        WebSocket open = socket;
        if (open != null) {
            open.abort();
        }
        events.add(new Event.End(null));
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public String remoteAddress() {
        return address.toString();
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
    public byte[] credential() {
        return credential;
    }

    @Override
    public void credentialRefused() {
        refused.run();
    }

    /** The URL was configured and dialled by this side, so the remote peer's word about its role counts. */
    @Override
    public Grant authenticate(byte[] peerKey, boolean claimsServer, byte[] credential) {
        return Grant.unrestricted(claimsServer);
    }
}
