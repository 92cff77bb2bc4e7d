package io.ibid.peer.transport.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.ByteBuffer;

/**
 * One frame of a WebSocket (RFC 6455), as a client sees it: it masks the frames that it sends, and receives them
 * unmasked.
 */
public record WebSocketFrame(int opcode, boolean isFinal, byte[] payload) {
    public static final int CONTINUATION = 0;
    public static final int TEXT = 1;
    public static final int BINARY = 2;
    public static final int CLOSE = 8;
    static final int PING = 9;
    static final int PONG = 10;

    /** Leaves the payload as it is. A random mask protects caches on the way, so this one is only for direct links. */
    public static final int ZERO_MASK = 0;

    private static final int FINAL = 0x80;
    private static final int MASKED = 0x80;
    private static final int LENGTH_IN_2_BYTES = 126;
    private static final int LENGTH_IN_8_BYTES = 127;
    private static final short NORMAL_CLOSURE = 1000;

    /** The start of a frame, which lets a reader reject the frame before it reads the payload. */
    record Header(int firstByte, long length) {
        static Header read(InputStream in) throws IOException {
            int first = (int) readNumber(in, 1);
            long second = readNumber(in, 1);
            long length = second == LENGTH_IN_2_BYTES
                    ? readNumber(in, 2)
                    : second == LENGTH_IN_8_BYTES ? readNumber(in, 8) : second;
            if (second >= MASKED || length < 0) {
                throw new ProtocolException("received a WebSocket frame with a mask or a negative length");
            }
            return new Header(first, length);
        }

        /** Includes the reserved bits, so a frame that sets one matches no opcode. */
        int opcode() {
            return firstByte & ~FINAL;
        }

        boolean isFinal() {
            return (firstByte & FINAL) != 0;
        }

        boolean isValidControlFrame() {
            return opcode() >= CLOSE && opcode() <= PONG && isFinal() && length < LENGTH_IN_2_BYTES;
        }

        byte[] readPayload(InputStream in) throws IOException {
            if (length > Integer.MAX_VALUE) {
                throw new ProtocolException("received a WebSocket frame of " + length + " bytes");
            }
            return readFully(in, (int) length);
        }
    }

    /**
     * Reads one frame from a trusted server. {@link WebSocketReader} also checks the frames and limits their size.
     *
     * @throws EOFException if the stream ends before the frame does
     */
    public static WebSocketFrame read(InputStream in) throws IOException {
        Header header = Header.read(in);
        return new WebSocketFrame(header.opcode(), header.isFinal(), header.readPayload(in));
    }

    public static WebSocketFrame normalClose() {
        return new WebSocketFrame(
                CLOSE, true, ByteBuffer.allocate(2).putShort(NORMAL_CLOSURE).array());
    }

    /** Returns the size of a frame's header without the mask, which only a client sends. */
    public static int headerBytes(int payloadBytes) {
        return payloadBytes < LENGTH_IN_2_BYTES ? 2 : payloadBytes <= 0xffff ? 4 : 10;
    }

    /** Returns the bytes that a client sends for this frame. */
    public byte[] encode(int mask) {
        int headerBytes = headerBytes(payload.length);
        int start = headerBytes + Integer.BYTES;
        ByteBuffer buffer = ByteBuffer.allocate(start + payload.length).put((byte) ((isFinal ? FINAL : 0) | opcode));
        switch (headerBytes) {
            case 2 -> buffer.put((byte) (MASKED | payload.length));
            case 4 -> buffer.put((byte) (MASKED | LENGTH_IN_2_BYTES)).putShort((short) payload.length);
            default -> buffer.put((byte) (MASKED | LENGTH_IN_8_BYTES)).putLong(payload.length);
        }
        byte[] frame = buffer.putInt(mask).put(payload).array();
        if (mask != ZERO_MASK) {
            for (int i = 0; i < payload.length; i++) {
                frame[start + i] ^= frame[headerBytes + i % Integer.BYTES];
            }
        }
        return frame;
    }

    private static long readNumber(InputStream in, int bytes) throws IOException {
        long number = 0;
        for (byte next : readFully(in, bytes)) {
            number = number << 8 | next & 0xff;
        }
        return number;
    }

    private static byte[] readFully(InputStream in, int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the connection was closed");
        }
        return bytes;
    }
}
