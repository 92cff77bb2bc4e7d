package io.ibid.bluez;

import io.ibid.bluez.Connections.Lease;
import io.ibid.transports.DittoByteStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** The packets of an L2CAP channel as a stream of bytes. */
final class L2capStream {
    private static final int PACKET_BYTES_MIN = 20;
    private static final int PACKET_BYTES_MAX = 672;

    /** Completes when the reader has got a packet. */
    final CompletableFuture<Boolean> firstPacket = new CompletableFuture<>();

    private final L2capSocket socket;
    private final byte[] received;
    private int packetBytes;

    L2capStream(L2capSocket socket) throws IOException {
        this.socket = socket;
        this.received = new byte[socket.receiveMtu()];
        this.packetBytes = Math.max(PACKET_BYTES_MIN, Math.min(PACKET_BYTES_MAX, socket.sendMtu()));
        socket.shrinkSendBuffer();
    }

    /** The stream and the lease end together. */
    DittoByteStream heldBy(Lease lease) {
        lease.onEnd(socket::close);
        return new DittoByteStream(new Input(lease), new Output(lease));
    }

    private final class Input extends InputStream {
        private final Lease lease;
        private final ByteBuffer unread = ByteBuffer.wrap(received).limit(0);

        Input(Lease lease) {
            this.lease = lease;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (length > 0 && !unread.hasRemaining()) {
                int size = socket.receive(received);
                if (size == 0) {
                    return -1;
                }
                firstPacket.complete(true);
                unread.clear().limit(size);
            }
            int count = Math.min(length, unread.remaining());
            unread.get(bytes, offset, count);
            return count;
        }

        @Override
        public void close() {
            lease.release();
        }
    }

    private final class Output extends OutputStream {
        private final Lease lease;

        Output(Lease lease) {
            this.lease = lease;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            int from = offset;
            while (from < offset + length) {
                int to = Math.min(offset + length, from + packetBytes);
                if (socket.send(Arrays.copyOfRange(bytes, from, to))) {
                    from = to;
                } else {
                    // An old controller splits a packet into more fragments than the send buffer holds.
                    packetBytes = Math.max(PACKET_BYTES_MIN, packetBytes / 2);
                }
            }
        }

        @Override
        public void close() {
            lease.release();
        }
    }
}
