package io.ibid.server.http;

import static io.ibid.server.threshold.ListenerThreshold.HTTP_UNEXPECTED_CHUNK_BYTES;

import io.helidon.common.buffers.DataReader;
import io.helidon.http.DirectHandler;
import io.helidon.http.RequestException;
import io.helidon.http.Status;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of a chunked body. The web server buffers each chunk completely before it can be read, even in a
 * body that it only skips, so a client without a key could fill the heap. This class peeks at the size of each chunk
 * first, and accepts a large chunk only if a handler has asked for a large body. The state belongs to the connection's
 * thread.
 */
final class ChunkLimit {
    private static final int SIZE_LINE_BYTES = 64;

    /** Null unless the request is chunked. */
    private static final ThreadLocal<@Nullable ChunkLimit> CURRENT = new ThreadLocal<>();

    private final DataReader connection;
    private long expectedBytes;

    private ChunkLimit(DataReader connection) {
        this.connection = connection;
    }

    /** Resets the limit when a request begins on this connection. */
    static void reset(DataReader connection, boolean isChunked) {
        CURRENT.set(isChunked ? new ChunkLimit(connection) : null);
    }

    /** Announces that a handler is about to read a body of up to this size. */
    static void expect(long bytes) {
        ChunkLimit limit = CURRENT.get();
        if (limit != null) {
            limit.expectedBytes = bytes;
        }
    }

    /** Applies the limit to the web server's stream of the current body, before any inflation. */
    static InputStream guard(InputStream body) {
        ChunkLimit limit = CURRENT.get();
        return limit == null ? body : limit.new Chunks(body);
    }

    /** Reads the size of the next chunk without consuming it. */
    private long nextChunkBytes() throws IOException {
        int length = connection.findNewLine(SIZE_LINE_BYTES);
        String digits = connection.getBuffer(length).readString(length).split(";", 2)[0];
        if (length >= SIZE_LINE_BYTES || !digits.matches("\\p{XDigit}+")) {
            throw new IOException("the size of a chunk is malformed");
        }
        long size = new BigInteger(digits, 16)
                .min(BigInteger.valueOf(Long.MAX_VALUE))
                .longValue();
        if (HTTP_UNEXPECTED_CHUNK_BYTES.isExceededBy(size - expectedBytes)) {
            throw RequestException.builder()
                    .type(DirectHandler.EventType.PAYLOAD_TOO_LARGE)
                    .status(Status.REQUEST_ENTITY_TOO_LARGE_413)
                    .message("a chunk is too large")
                    .setKeepAlive(false)
                    .build();
        }
        return size;
    }

    /** The checked body. Closing it leaves the source open, because closing the source would read the next chunk. */
    private final class Chunks extends BlockInputStream {
        private final InputStream body;

        /** The unread bytes of the current chunk; negative after the last chunk. */
        private long unreadBytes;

        Chunks(InputStream body) {
            this.body = body;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (unreadBytes == 0) {
                unreadBytes = nextChunkBytes();
            }
            int count = body.read(bytes, offset, length);
            unreadBytes = count < 0 ? -1 : unreadBytes - count;
            return count;
        }
    }
}
