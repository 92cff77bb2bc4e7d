package io.ibid.server.forward;

import io.ibid.peer.platform.Watchdog;
import io.ibid.peer.transport.http.Response;
import io.ibid.peer.transport.http.WebSocketFrame;
import java.io.IOException;

/**
 * The WebSocket that carries one device's connection to the leader. One thread sends and one receives; any thread
 * closes.
 */
final class Tunnel implements AutoCloseable {
    /**
     * Masks protect caches on the way, and TLS leaves none, so the mask is zero and the key of the handshake is
     * constant.
     */
    private static final String HANDSHAKE_KEY = "AAAAAAAAAAAAAAAAAAAAAA==";

    private final MemberConnections.Lease lease;
    private boolean isInMessage;

    private Tunnel(MemberConnections.Lease lease) {
        this.lease = lease;
    }

    /**
     * Opens a tunnel to the leader.
     *
     * @throws IOException if the server cannot be reached, or does not lead the database
     */
    static Tunnel open(MemberConnections connections, String leader, String databaseId, RequestHead head)
            throws IOException {
        MemberConnections.Lease lease = connections.lease(leader, databaseId);
        MemberConnection connection = lease.connection();
        try (Watchdog timeout = connection.timeout()) {
            connection.send(head.add("Connection", "Upgrade")
                    .add("Upgrade", "websocket")
                    .add("Sec-WebSocket-Version", "13")
                    .add("Sec-WebSocket-Key", HANDSHAKE_KEY)
                    .bytes());
            int status = Response.read(connection.in()).status();
            if (status != Response.SWITCHING_PROTOCOLS) {
                throw new IOException("it refused a device with status " + status);
            }
            return new Tunnel(lease);
        } catch (IOException | RuntimeException e) {
            lease.close();
            throw e;
        }
    }

    /** Sends a message, or a fragment of one. */
    void send(int opcode, byte[] payload, boolean isLast) throws IOException {
        WebSocketFrame frame = new WebSocketFrame(isInMessage ? WebSocketFrame.CONTINUATION : opcode, isLast, payload);
        isInMessage = !isLast;
        lease.connection().send(frame.encode(WebSocketFrame.ZERO_MASK));
    }

    /** Closes the direction from the device to the leader. The leader closes the other direction. */
    void finish() throws IOException {
        lease.connection().send(WebSocketFrame.normalClose().encode(WebSocketFrame.ZERO_MASK));
    }

    WebSocketFrame receive() throws IOException {
        return WebSocketFrame.read(lease.connection().in());
    }

    @Override
    public void close() {
        lease.close();
    }
}
