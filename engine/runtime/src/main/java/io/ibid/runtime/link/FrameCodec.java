package io.ibid.runtime.link;

import static io.ibid.core.threshold.TransportThreshold.LINK_COMPRESSION_MIN_BYTES;
import static io.ibid.core.threshold.TransportThreshold.LINK_FRAME_BYTES;

import java.util.Arrays;

/**
 * Compresses and expands the messages of a frame. A frame is a channel byte, a byte with the version (high four bits)
 * and flags (low four bits), and then the messages. With the flag {@link #LZ4}, the messages are replaced by a varint
 * of their size and one LZ4 block.
 *
 * <p>Immutable.
 */
public final class FrameCodec {
    /** The channel byte and the byte of version and flags. */
    public static final int PREFIX_BYTES = 2;

    private static final int LZ4 = 1;

    /** Checks that a WebSocket message has the size of a frame. */
    public static void checkMessage(byte[] message) throws FrameException {
        if (message.length < PREFIX_BYTES || message.length > LINK_FRAME_BYTES.value()) {
            throw new FrameException("a WebSocket message of " + message.length + " bytes is too "
                    + (message.length < PREFIX_BYTES ? "short" : "long") + " for a frame");
        }
    }

    /** Returns the frame with its messages compressed, or the same array if compression does not make it shorter. */
    public byte[] compress(byte[] frame) {
        int length = frame.length - PREFIX_BYTES;
        if (!LINK_COMPRESSION_MIN_BYTES.isReachedBy(length)) {
            return frame;
        }
        byte[] out = new byte[frame.length];
        out[0] = frame[0];
        out[1] = (byte) (frame[1] | LZ4);
        int at = PREFIX_BYTES;
        for (int rest = length; ; rest >>>= 7) {
            if (rest < 0x80) {
                out[at++] = (byte) rest;
                break;
            }
            out[at++] = (byte) (rest | 0x80);
        }
        int end = Lz4Block.compress(frame, PREFIX_BYTES, out, at, out.length - 1);
        return end == Lz4Block.FAILED ? frame : Arrays.copyOf(out, end);
    }

    /** Returns the frame as its sender passed it to {@link #compress}. */
    public byte[] expand(byte[] frame) throws FrameException {
        if ((frame[1] & LZ4) == 0) {
            return frame;
        }
        int at = PREFIX_BYTES;
        long length = 0;
        for (int shift = 0; ; shift += 7) {
            if (at == frame.length || shift > 28) {
                throw new FrameException("a compressed frame does not declare its size");
            }
            byte part = frame[at++];
            length |= (long) (part & 0x7f) << shift;
            if (part >= 0) {
                break;
            }
        }
        if (LINK_FRAME_BYTES.isExceededBy(PREFIX_BYTES + length)) {
            throw new FrameException("a compressed frame declares " + length + " bytes; "
                    + (LINK_FRAME_BYTES.value() - PREFIX_BYTES) + " are allowed");
        }
        byte[] out = new byte[PREFIX_BYTES + (int) length];
        out[0] = frame[0];
        out[1] = (byte) (frame[1] & ~LZ4);
        int end = Lz4Block.expand(frame, at, out, PREFIX_BYTES);
        if (end == Lz4Block.FAILED) {
            throw new FrameException("a compressed frame is malformed");
        }
        if (end != out.length) {
            throw new FrameException(
                    "a compressed frame declares " + length + " bytes and holds " + (end - PREFIX_BYTES));
        }
        return out;
    }
}
