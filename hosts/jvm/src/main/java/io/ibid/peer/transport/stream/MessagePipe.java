package io.ibid.peer.transport.stream;

import static io.ibid.core.threshold.TransportThreshold.LINK_PIECE_BYTES;

import io.ibid.core.env.LinkProfile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A connection that carries whole messages in both directions. Its calls block. One thread reads, another writes, and
 * any thread may close it.
 */
public interface MessagePipe {
    /**
     * Writes the messages in their order.
     *
     * @return the bytes that this put on the network
     */
    long write(List<byte[]> messages) throws IOException;

    /** Returns the next message, or null if the remote side has ended its direction between two messages. */
    byte @Nullable [] read() throws IOException;

    /** Ends our direction after the written messages. The other direction may continue. */
    void finish() throws IOException;

    /** Ends both directions at once, also for a thread that is reading or writing. Idempotent. */
    void close() throws IOException;

    boolean isClosed();

    /** Returns the remote side's address, for log and error messages. */
    String remoteAddress();

    /** See {@link io.ibid.core.env.Link#transport}. */
    String transport();

    LinkProfile profile();

    /**
     * Splits a message for a carrier that delivers only whole pieces, so that the receiver sees progress on a slow
     * link.
     */
    static List<byte[]> pieces(byte[] message) {
        if (!LINK_PIECE_BYTES.isExceededBy(message.length)) {
            return List.of(message);
        }
        List<byte[]> pieces = new ArrayList<>();
        int pieceBytes = LINK_PIECE_BYTES.intValue();
        for (int from = 0; from < message.length; from += pieceBytes) {
            pieces.add(Arrays.copyOfRange(message, from, Math.min(message.length, from + pieceBytes)));
        }
        return pieces;
    }
}
