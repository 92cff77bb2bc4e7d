package io.ibid.peer.transport.link;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.Inflow;
import io.ibid.core.env.LinkProfile;
import io.ibid.peer.transport.http.WebClient;
import io.ibid.peer.transport.http.WebSocket;
import io.ibid.peer.transport.http.WebSocketFrame;
import io.ibid.peer.transport.stream.InflowMeter;
import io.ibid.peer.transport.stream.MessagePipe;
import io.ibid.runtime.link.ConnectionException;
import io.ibid.runtime.link.FrameCodec;
import io.ibid.runtime.link.FrameException;
import io.ibid.runtime.link.ServerAddress;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Carries frames over a WebSocket that this side has dialled, as one binary message each. */
public final class WebSocketWire implements Wire {
    private final ServerAddress address;

    private final byte[] credential;
    private final @Nullable ShownLoginToken token;

    private final InflowMeter meter = new InflowMeter();
    private final WebSocket socket;
    private boolean hasWritten;

    private WebSocketWire(WebClient client, URI uri, ServerAddress address, @Nullable ShownLoginToken token)
            throws IOException {
        this.socket = WebSocket.connect(client, uri, meter);
        this.address = address;
        this.credential = token == null ? new byte[0] : token.bytes();
        this.token = token;
    }

    /** Connects. Blocks until the upgrade has succeeded, failed or timed out. */
    public static WebSocketWire dial(WebClient client, ServerAddress address, ShownLoginToken token)
            throws IOException {
        return new WebSocketWire(client, address.uri(), address, token);
    }

    /**
     * Like {@link #dial}, for the WebSocket in which small peers run TLS. Returns null if there is none, as at a server.
     */
    public static @Nullable MessagePipe dialPeer(WebClient client, ServerAddress address) throws IOException {
        try {
            return new WebSocketWire(client, address.peerUri(), address, null);
        } catch (ConnectionException failed) {
            if (failed.failure().kind() != Kind.NOT_A_PEER) {
                throw failed;
            }
            return null;
        }
    }

    @Override
    public byte @Nullable [] read() throws IOException {
        byte[] frame;
        try {
            frame = socket.read();
        } catch (ProtocolException invalid) {
            throw new FrameException(String.valueOf(invalid.getMessage()));
        } catch (IOException failed) {
            if (!isClosed()) {
                throw failed;
            }
            return null;
        }
        if (frame != null) {
            FrameCodec.checkMessage(frame);
        }
        return frame;
    }

    @Override
    public long write(List<byte[]> frames) throws IOException {
        long length = 0;
        for (byte[] frame : frames) {
            // HELLO stays whole, because a server finds the database by the first fragment.
            length += socket.send(hasWritten ? MessagePipe.pieces(frame) : List.of(frame));
            hasWritten = true;
        }
        return length;
    }

    @Override
    public long bytesOf(byte[] frame) {
        return (long) frame.length + WebSocketFrame.headerBytes(frame.length);
    }

    @Override
    public Inflow inflow() {
        return meter.read();
    }

    @Override
    public void finish() throws IOException {
        socket.sendClose();
    }

    @Override
    public void close() {
        socket.close();
    }

    @Override
    public boolean isClosed() {
        return socket.isClosed();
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
    public @Nullable ShownLoginToken token() {
        return token;
    }

    /** This side has configured and dialled the URL, so it believes the remote peer's claim about its role. */
    @Override
    public Grant authenticate(byte[] peerKey, boolean claimsServer, byte[] credential) {
        return Grant.unrestricted(claimsServer);
    }
}
