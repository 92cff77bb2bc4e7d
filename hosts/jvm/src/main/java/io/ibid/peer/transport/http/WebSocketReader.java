package io.ibid.peer.transport.http;

import static io.ibid.core.threshold.TransportThreshold.LINK_FRAME_BYTES;
import static io.ibid.peer.transport.http.WebSocketFrame.BINARY;
import static io.ibid.peer.transport.http.WebSocketFrame.CLOSE;
import static io.ibid.peer.transport.http.WebSocketFrame.CONTINUATION;
import static io.ibid.peer.transport.http.WebSocketFrame.PING;
import static io.ibid.peer.transport.http.WebSocketFrame.TEXT;

import io.ibid.peer.transport.stream.InflowMeter;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Joins the frames that a WebSocket server sends into messages. One thread. */
public final class WebSocketReader {
    private final InputStream in;
    /** Only messages count as signs of life, because a ping may come from a proxy. */
    private final InputStream counted;

    private final Consumer<byte[]> onPing;
    private boolean hasEnded;

    public WebSocketReader(InputStream in, InflowMeter meter, Consumer<byte[]> onPing) {
        this.in = in;
        this.counted = meter.counting(in);
        this.onPing = onPing;
    }

    /**
     * Returns the next message, or null once the server has ended its direction. An unfinished message is dropped.
     *
     * @throws ProtocolException for a text message, a message above the limit, or an invalid frame
     */
    public byte @Nullable [] read() throws IOException {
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
            WebSocketFrame.Header header = WebSocketFrame.Header.read(in);
            int opcode = header.opcode();
            if (header.isValidControlFrame()) {
                byte[] payload = header.readPayload(in);
                if (opcode == CLOSE) {
                    return null;
                } else if (opcode == PING) {
                    onPing.accept(payload);
                }
            } else if (unfinished == null && opcode == BINARY && header.isFinal()) {
                return readFragment(0, header);
            } else if (opcode == (unfinished == null ? BINARY : CONTINUATION)) {
                unfinished = unfinished == null ? new ByteArrayOutputStream() : unfinished;
                unfinished.writeBytes(readFragment(unfinished.size(), header));
                if (header.isFinal()) {
                    return unfinished.toByteArray();
                }
            } else {
                throw new ProtocolException(
                        opcode == TEXT
                                ? "received a text message; sync frames must be binary"
                                : "received an invalid WebSocket frame, which begins with the byte "
                                        + header.firstByte());
            }
        }
    }

    private byte[] readFragment(int bytesBefore, WebSocketFrame.Header header) throws IOException {
        if (LINK_FRAME_BYTES.isExceededBy(bytesBefore + Math.min(header.length(), Integer.MAX_VALUE))) {
            throw new ProtocolException(
                    "a WebSocket message exceeds the limit of " + LINK_FRAME_BYTES.value() + " bytes");
        }
        return header.readPayload(counted);
    }
}
