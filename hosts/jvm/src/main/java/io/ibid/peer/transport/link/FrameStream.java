package io.ibid.peer.transport.link;

import static io.ibid.core.threshold.TransportThreshold.LINK_FRAME_BYTES;
import static io.ibid.core.threshold.TransportThreshold.LINK_READ_BUFFER_BYTES;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.runtime.link.FrameCodec;
import io.ibid.runtime.link.FrameException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Splits a byte stream into frames, each of which follows its length in four big-endian bytes. A small buffer receives
 * a small frame in one read. The body of a large frame is read straight into its array, so that an idle link keeps only
 * half a kilobyte. One thread.
 */
final class FrameStream {
    static final int HEADER_BYTES = 4;

    // The first bytes of other protocols, read as a frame length: "HTTP", and the first two bytes of two kinds of TLS
    // record.
    private static final int HTTP_RESPONSE = 0x48545450;
    private static final int TLS_ALERT = 0x1503;
    private static final int TLS_HANDSHAKE = 0x1603;

    private final InputStream in;

    private final byte[] buffer = new byte[LINK_READ_BUFFER_BYTES.intValue()];
    private int start;
    private int end;

    FrameStream(InputStream in) {
        this.in = in;
    }

    /** Returns the next frame, or null if the stream has ended between two frames. */
    byte @Nullable [] next() throws IOException {
        while (end - start < HEADER_BYTES) {
            if (!fill()) {
                if (end > start) {
                    throw new EOFException("the connection ended inside a frame");
                }
                return null;
            }
        }
        int length = (buffer[start] & 0xff) << 24
                | (buffer[start + 1] & 0xff) << 16
                | (buffer[start + 2] & 0xff) << 8
                | (buffer[start + 3] & 0xff);
        if (length < FrameCodec.PREFIX_BYTES || LINK_FRAME_BYTES.isExceededBy(length)) {
            throw invalid(length);
        }
        start += HEADER_BYTES;
        byte[] frame = new byte[length];
        int have = Math.min(length, end - start);
        System.arraycopy(buffer, start, frame, 0, have);
        start += have;
        LINK_READ_BUFFER_BYTES.observe(have < length);
        while (have < length) {
            int read = in.read(frame, have, length - have);
            if (read < 0) {
                throw new EOFException("the connection ended inside a frame");
            }
            have += read;
        }
        return frame;
    }

    private static FrameException invalid(int length) {
        if (length == HTTP_RESPONSE) {
            return new FrameException("the remote side speaks HTTP; connect to a server's HTTP port by its URL");
        }
        if (length >>> 16 == TLS_ALERT || length >>> 16 == TLS_HANDSHAKE) {
            return new FrameException(
                    ConnectionFailure.Kind.OTHER_KEY,
                    "the remote peer uses TLS, and this peer has no shared key (--shared-key) and no login with a provider (--login)");
        }
        return new FrameException("invalid frame length " + Integer.toUnsignedLong(length) + "; from "
                + FrameCodec.PREFIX_BYTES + " to " + LINK_FRAME_BYTES.value() + " bytes are allowed");
    }

    private boolean fill() throws IOException {
        if (start > 0) {
            System.arraycopy(buffer, start, buffer, 0, end - start);
            end -= start;
            start = 0;
        }
        int read = in.read(buffer, end, buffer.length - end);
        if (read < 0) {
            return false;
        }
        end += read;
        return true;
    }
}
