package io.ibid.server.forward;

import io.helidon.common.buffers.DataReader;
import io.helidon.websocket.WsCloseCodes;
import io.helidon.websocket.WsOpCode;
import io.ibid.peer.platform.Watchdog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The WebSocket that carries one device's connection to the leader. One thread sends and one receives; any thread
 * closes.
 */
final class Tunnel implements AutoCloseable {
    private static final int FINAL = 0x80;
    private static final int MASKED = 0x80;
    private static final int LENGTH_IN_2_BYTES = 126;
    private static final int LENGTH_IN_8_BYTES = 127;

    /**
     * Masks protect caches on the way, and TLS leaves none, so the mask is zero and the key of the handshake is
     * constant.
     */
    private static final String HANDSHAKE_KEY = "AAAAAAAAAAAAAAAAAAAAAA==";

    private final MemberConnections.Lease lease;
    private boolean isInMessage;

    /** One frame of the leader. */
    record Frame(WsOpCode kind, byte[] payload, boolean isLast) {}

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
            int status = MemberResponse.read(connection.reader()).status();
            if (status != 101) {
                throw new IOException("it refused a device with status " + status);
            }
            return new Tunnel(lease);
        } catch (IOException | RuntimeException e) {
            lease.close();
            throw e;
        }
    }

    /** Sends a message, or a fragment of one. */
    void send(WsOpCode kind, byte[] payload, boolean isLast) throws IOException {
        WsOpCode sent = isInMessage && kind != WsOpCode.CLOSE ? WsOpCode.CONTINUATION : kind;
        isInMessage = !isLast;
        ByteBuffer header = ByteBuffer.allocate(14).put((byte) ((isLast ? FINAL : 0) | sent.code()));
        if (payload.length < LENGTH_IN_2_BYTES) {
            header.put((byte) (MASKED | payload.length));
        } else if (payload.length <= 0xffff) {
            header.put((byte) (MASKED | LENGTH_IN_2_BYTES)).putShort((short) payload.length);
        } else {
            header.put((byte) (MASKED | LENGTH_IN_8_BYTES)).putLong(payload.length);
        }
        header.putInt(0);
        lease.connection().send(Arrays.copyOf(header.array(), header.position()), payload);
    }

    /** Closes the direction from the device to the leader. The leader closes the other direction. */
    void finish() throws IOException {
        send(
                WsOpCode.CLOSE,
                ByteBuffer.allocate(2)
                        .putShort((short) WsCloseCodes.NORMAL_CLOSE)
                        .array(),
                true);
    }

    Frame receive() throws IOException {
        DataReader in = lease.connection().reader();
        try {
            int first = in.read();
            int length = in.read();
            if (length == LENGTH_IN_2_BYTES) {
                length = ByteBuffer.wrap(in.readBytes(2)).getChar();
            } else if (length == LENGTH_IN_8_BYTES) {
                length = Math.toIntExact(ByteBuffer.wrap(in.readBytes(8)).getLong());
            }
            byte[] payload = length == 0 ? new byte[0] : in.readBytes(length);
            return new Frame(WsOpCode.get(first & 0x0f), payload, (first & FINAL) != 0);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public void close() {
        lease.close();
    }
}
