package io.ibid.peer.transport.http;

import static io.ibid.core.threshold.TransportThreshold.LINK_FRAME_BYTES;
import static io.ibid.peer.transport.http.WebSocket.BINARY;
import static io.ibid.peer.transport.http.WebSocket.CLOSE;
import static io.ibid.peer.transport.http.WebSocket.CONTINUATION;
import static io.ibid.peer.transport.http.WebSocket.FINAL;
import static io.ibid.peer.transport.http.WebSocket.LENGTH_IN_2_BYTES;
import static io.ibid.peer.transport.http.WebSocket.LENGTH_IN_8_BYTES;
import static io.ibid.peer.transport.http.WebSocket.MASKED;
import static io.ibid.peer.transport.http.WebSocket.PING;
import static io.ibid.peer.transport.http.WebSocket.PONG;
import static io.ibid.peer.transport.http.WebSocket.TEXT;

import io.ibid.peer.transport.stream.InflowMeter;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Joins the frames that a WebSocket server sends into messages. One thread. */
final class WebSocketReader {
    private final InputStream in;
    /** Only messages count as signs of life, because a ping may come from a proxy. */
    private final InputStream counted;

    private final Consumer<byte[]> onPing;
    private boolean hasEnded;

    WebSocketReader(InputStream in, InflowMeter meter, Consumer<byte[]> onPing) {
        this.in = in;
        this.counted = meter.counting(in);
        this.onPing = onPing;
    }

    /**
     * Returns the next message, or null once the server has ended its direction. An unfinished message is dropped.
     *
     * @throws ProtocolException for a text, a message above the limit, or an invalid frame
     */
    byte @Nullable [] read() throws IOException {
        try {
            byte[] message = hasEnded ? null : readMessage();
            hasEnded = message == null;
            return message;
        } catch (EOFException withoutCloseFrame) {
            hasEnded = true;
            return null;
        }
    }

    private byte @Nullable [] readMessage() throws IOException {
        ByteArrayOutputStream unfinished = null;
        while (true) {
            int first = (int) readNumber(1);
            long length = readLength();
            boolean isFinal = (first & FINAL) != 0;
            int opcode = first & ~FINAL; // with the reserved bits, which must be zero
            if (opcode >= CLOSE && opcode <= PONG && isFinal && length < LENGTH_IN_2_BYTES) {
                byte[] payload = readFully(in, length);
                if (opcode == CLOSE) {
                    return null;
                } else if (opcode == PING) {
                    onPing.accept(payload);
                }
            } else if (unfinished == null && opcode == BINARY && isFinal) {
                return readFragment(0, length);
            } else if (opcode == (unfinished == null ? BINARY : CONTINUATION)) {
                unfinished = unfinished == null ? new ByteArrayOutputStream() : unfinished;
                unfinished.writeBytes(readFragment(unfinished.size(), length));
                if (isFinal) {
                    return unfinished.toByteArray();
                }
            } else {
                throw new ProtocolException(
                        opcode == TEXT
                                ? "received a text message; sync frames must be binary"
                                : "received an invalid WebSocket frame, which begins with the byte " + first);
            }
        }
    }

    private long readLength() throws IOException {
        long second = readNumber(1);
        long length =
                second == LENGTH_IN_2_BYTES ? readNumber(2) : second == LENGTH_IN_8_BYTES ? readNumber(8) : second;
        if (second >= MASKED || length < 0) {
            throw new ProtocolException("received a WebSocket frame with a mask or a negative length");
        }
        return length;
    }

    private byte[] readFragment(int bytesBefore, long length) throws IOException {
        if (LINK_FRAME_BYTES.isExceededBy(bytesBefore + Math.min(length, Integer.MAX_VALUE))) {
            throw new ProtocolException(
                    "a WebSocket message exceeds the limit of " + LINK_FRAME_BYTES.value() + " bytes");
        }
        return readFully(counted, length);
    }

    private long readNumber(int bytes) throws IOException {
        long number = 0;
        for (byte next : readFully(in, bytes)) {
            number = number << 8 | next & 0xff;
        }
        return number;
    }

    private static byte[] readFully(InputStream from, long length) throws IOException {
        byte[] bytes = from.readNBytes((int) length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return bytes;
    }
}
