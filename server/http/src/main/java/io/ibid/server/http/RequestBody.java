package io.ibid.server.http;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.RequestException;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.Threshold;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the body of a request, up to a limit. */
public final class RequestBody {
    /** The unread rest of a rejected body. It is kept in the request's context until the response is sent. */
    private record Unread(InputStream in) {}

    /** A body that was read ahead, still compressed. It is kept in the request's context. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Buffered(byte[] bytes) {}

    private RequestBody() {}

    /** A body as it was sent, still compressed. Every failure that the client causes is a {@link Rejection}. */
    public interface Raw {
        /** Works like {@link InputStream#read(byte[])}. */
        int read(byte[] piece);
    }

    /** Returns the length that the request declares, or a negative number if the body is chunked. */
    public static long declaredLength(ServerRequest request) {
        return request.headers().contains(HeaderNames.TRANSFER_ENCODING)
                ? -1
                : request.headers().contentLength().orElse(0);
    }

    /**
     * Reads a body of a declared length ahead, unless it exceeds the threshold. It can then be read any number of
     * times.
     */
    public static void bufferIfSmall(ServerRequest request, Threshold bytesMax) {
        long length = declaredLength(request);
        if (length >= 0 && !bytesMax.isExceededBy(length)) {
            try {
                request.context().register(new Buffered(open(request).readAllBytes()));
            } catch (IOException | RuntimeException e) {
                throw closing(malformed());
            }
        }
    }

    /** Reads any body ahead, with the limits of {@link #stream}. */
    public static void buffer(ServerRequest request, Limit limit, Supplier<Failure> tooLarge)
            throws InterruptedException {
        request.context().register(new Buffered(stream(request, limit, tooLarge, false, InputStream::readAllBytes)));
    }

    /** Returns the body that was read ahead, or null. */
    public static byte @Nullable [] buffered(ServerRequest request) {
        return request.context().get(Buffered.class).map(Buffered::bytes).orElse(null);
    }

    /**
     * Declares that the body will not be read. If the connection is closed after the response, the body is discarded
     * first, unless the client is waiting for 100 Continue.
     */
    public static void reject(ServerRequest request) {
        if (!request.headers().contains(HeaderValues.EXPECT_100)) {
            request.context().register(new Unread(open(request)));
        }
    }

    /**
     * Opens a body in order to forward it. If the connection is closed after the response, the rest of the body is
     * discarded first.
     */
    public static Raw raw(ServerRequest request, Limit limit, Supplier<Failure> tooLarge) {
        InputStream in = open(request);
        ChunkLimit.expect(limit.value());
        request.context().register(new Unread(in));
        return piece -> {
            try {
                return in.read(piece);
            } catch (IOException | RuntimeException e) {
                throw closing(isHuge(e) ? tooLarge.get() : malformed());
            }
        };
    }

    /** Opens the body. The stream must never be closed, because closing would read to an end that may never come. */
    private static InputStream open(ServerRequest request) {
        if (!request.content().hasEntity()) {
            return InputStream.nullInputStream();
        }
        byte[] buffered = request.content().consumed() ? buffered(request) : null;
        return buffered != null
                ? new ByteArrayInputStream(buffered)
                : request.content().inputStream();
    }

    /**
     * Returns whether the web server has rejected a huge chunk. It reports a malformed chunk with whatever exception
     * its parser threw.
     */
    private static boolean isHuge(Exception failure) {
        return failure instanceof RequestException rejected && rejected.status().code() == 413;
    }

    private static Failure malformed() {
        return new Failure(400, "http/bad-request", "the body is truncated or its chunks are malformed");
    }

    /** Reads a body to its end. */
    public interface Reader<T> {
        T read(InputStream body) throws IOException, InterruptedException;
    }

    /**
     * Reads the whole body into memory.
     *
     * @throws Rejection 413 above the limit, 400 if the body is truncated, 429 or 503 if there is no memory for it
     */
    public static byte[] read(ServerRequest request, Limits limits, BodyMemory memory) throws InterruptedException {
        long declared = request.headers().contentLength().orElse(-1);
        Limit limit = limits.bodyBytes();
        return stream(request, limit, limits::bodyTooLarge, in -> read(in, declared, (int) limit.value(), memory));
    }

    /**
     * Passes the body to a reader, inflated if it is compressed. If the reader fails, the connection is closed after
     * the response.
     *
     * @throws Rejection {@code tooLarge} above the limit, 400 if the body is truncated, or the failure of the reader
     */
    public static <T> T stream(ServerRequest request, Limit limit, Supplier<Failure> tooLarge, Reader<T> reader)
            throws InterruptedException {
        return stream(request, limit, tooLarge, request.headers().contains(HeaderNames.CONTENT_ENCODING), reader);
    }

    private static <T> T stream(
            ServerRequest request, Limit limit, Supplier<Failure> tooLarge, boolean inflates, Reader<T> reader)
            throws InterruptedException {
        boolean isTooLarge =
                limit.isExceededBy(request.headers().contentLength().orElse(-1));
        if (isTooLarge && request.headers().contains(HeaderValues.EXPECT_100)) {
            throw closing(tooLarge.get());
        }
        InputStream in = open(request);
        try {
            if (isTooLarge) {
                throw tooLarge.get().rejection();
            }
            ChunkLimit.expect(limit.value());
            InputStream body = new BoundedStream(in, limit, tooLarge);
            boolean isCompressed = request.content().hasEntity() && inflates;
            return reader.read(isCompressed ? new BoundedStream(GzipDecoding.inflating(body), limit, tooLarge) : body);
        } catch (Rejection | IbidException e) {
            request.context().register(new Unread(in));
            throw closing(Failure.of(e, Deadline.ofRequest()));
        } catch (IOException | RuntimeException e) {
            throw closing(isHuge(e) ? tooLarge.get() : malformed());
        }
    }

    /** Returns an error after which the connection is closed, because the rest of the body is not read. */
    private static Rejection closing(Failure failure) {
        return failure.with(HeaderNames.CONNECTION.defaultCase(), "close").rejection();
    }

    private static byte[] read(InputStream in, long declared, int bytesMax, BodyMemory memory)
            throws IOException, InterruptedException {
        int length = declared >= 0 ? (int) declared + 1 : Math.min(8192, bytesMax + 1);
        memory.cover(length);
        byte[] body = new byte[length];
        int size = 0;
        // The buffer has one spare byte, so that a read sees the end of the body and leaves nothing unread.
        for (int count = in.read(body); count >= 0; count = in.read(body, size, body.length - size)) {
            size += count;
            if (size == body.length) {
                memory.cover(Math.min(2 * size, bytesMax + 1));
                body = Arrays.copyOf(body, Math.min(2 * size, bytesMax + 1));
            }
        }
        return Arrays.copyOf(body, size);
    }

    /**
     * Reads and drops the rest of a rejected body, after the response. Otherwise a client that is still sending would
     * lose the response to a TCP reset.
     */
    public static void discardUnread(ServerRequest request, Limits limits) {
        Unread unread = request.context().get(Unread.class).orElse(null);
        if (unread == null) {
            return;
        }
        byte[] piece = new byte[16 * 1024];
        try {
            Limit bytesMax = limits.payloadBytes();
            long discarded = 0;
            for (int count = 0; count >= 0 && !bytesMax.isExceededBy(discarded); discarded += count) {
                count = unread.in().read(piece);
            }
        } catch (IOException | RuntimeException e) {
            throw new CloseConnectionException("the client stopped sending a refused body", e);
        }
    }
}
