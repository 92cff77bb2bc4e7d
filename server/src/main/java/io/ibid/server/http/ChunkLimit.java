package io.ibid.server.http;

import static io.ibid.core.threshold.ListenerThreshold.HTTP_UNEXPECTED_CHUNK_BYTES;

import io.helidon.http.DirectHandler;
import io.helidon.http.RequestException;
import io.helidon.http.Status;
import io.helidon.webserver.ConnectionContext;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of a chunked body. The web server buffers each chunk whole before anybody can read from it, even in a body that it
 * only skips, so a client without a key could fill the heap. A large chunk is therefore accepted only once a handler has asked for a large
 * body. The state belongs to the connection's thread.
 */
final class ChunkLimit {
    /** Null unless the request is chunked. */
    private static final ThreadLocal<@Nullable Long> EXPECTED_BYTES = new ThreadLocal<>();

    private ChunkLimit() {}

    /** A request begins. */
    static void reset(boolean isChunked) {
        EXPECTED_BYTES.set(isChunked ? 0L : null);
    }

    /** A handler is about to read a body of up to this size. */
    static void expect(long bytes) {
        if (EXPECTED_BYTES.get() != null) {
            EXPECTED_BYTES.set(bytes);
        }
    }

    /** More bytes have arrived on the connection. */
    static void check(ConnectionContext connection) {
        Long expected = EXPECTED_BYTES.get();
        if (expected != null
                && HTTP_UNEXPECTED_CHUNK_BYTES.isExceededBy(
                        connection.dataReader().available() - expected)) {
            throw RequestException.builder()
                    .type(DirectHandler.EventType.PAYLOAD_TOO_LARGE)
                    .status(Status.REQUEST_ENTITY_TOO_LARGE_413)
                    .message("a chunk is too large")
                    .setKeepAlive(false)
                    .build();
        }
    }
}
