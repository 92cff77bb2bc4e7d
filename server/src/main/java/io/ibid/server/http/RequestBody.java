package io.ibid.server.http;

import static io.ibid.core.threshold.ServerThreshold.HTTP_DISCARDED_BODY_BYTES;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.RequestException;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.ibid.core.error.IbidException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Supplier;

/** Reads the body of a request, up to a limit. */
public final class RequestBody {
    /** The rest of a refused body. It is kept in the request's context until the response is sent. */
    private record Unread(InputStream in) {}

    private RequestBody() {}

    /** Reads a body to its end. */
    public interface Reader<T> {
        T read(InputStream body) throws IOException, InterruptedException;
    }

    /** @throws Refusal 413 above the limit, 400 when the body is truncated, 503 when there is no memory for it */
    public static byte[] read(ServerRequest request, Limits limits, BodyBudget.Share memory)
            throws InterruptedException {
        long declared = request.headers().contentLength().orElse(-1);
        Limit limit = limits.bodyBytes();
        return stream(request, limit, limits::bodyTooLarge, in -> read(in, declared, (int) limit.value(), memory));
    }

    /**
     * Gives the body to a reader, inflated if it is compressed. If the reader fails, the connection is closed after the response.
     *
     * @throws Refusal {@code tooLarge} above the limit, 400 when the body is truncated, or the failure of the reader
     */
    public static <T> T stream(ServerRequest request, Limit limit, Supplier<Failure> tooLarge, Reader<T> reader)
            throws InterruptedException {
        boolean isTooLarge =
                limit.isExceededBy(request.headers().contentLength().orElse(-1));
        if (isTooLarge && request.headers().contains(HeaderValues.EXPECT_100)) {
            throw closing(tooLarge.get());
        }
        // Not closed: its close would read on, to an end that may never come.
        InputStream in =
                request.content().hasEntity() ? request.content().inputStream() : InputStream.nullInputStream();
        try {
            if (isTooLarge) {
                throw tooLarge.get().refusal();
            }
            ChunkLimit.expect(limit.value());
            InputStream body = new BoundedStream(in, limit, tooLarge);
            boolean isCompressed =
                    request.content().hasEntity() && request.headers().contains(HeaderNames.CONTENT_ENCODING);
            return reader.read(isCompressed ? new BoundedStream(GzipDecoding.inflating(body), limit, tooLarge) : body);
        } catch (Refusal | IbidException e) {
            request.context().register(new Unread(in));
            throw closing(Failure.of(e, Deadline.ofRequest()));
        } catch (IOException | RuntimeException e) {
            // The web server reports a broken chunk by whatever its parser threw, and refuses a huge one itself.
            boolean isHuge =
                    e instanceof RequestException refused && refused.status().code() == 413;
            throw closing(
                    isHuge
                            ? tooLarge.get()
                            : new Failure(
                                    400, "http/bad-request", "the body is truncated or its chunks are malformed"));
        }
    }

    /** A refusal after which the connection is closed, because the rest of the body is not read. */
    private static Refusal closing(Failure failure) {
        return failure.with(HeaderNames.CONNECTION.defaultCase(), "close").refusal();
    }

    private static byte[] read(InputStream in, long declared, int bytesMax, BodyBudget.Share memory)
            throws IOException, InterruptedException {
        int length = declared >= 0 ? (int) declared + 1 : Math.min(8192, bytesMax + 1);
        memory.cover(length);
        byte[] body = new byte[length];
        int size = 0;
        // One byte more than there should be is asked for, so that the end is seen and nothing of the body is left
        // unread.
        for (int count = in.read(body); count >= 0; count = in.read(body, size, body.length - size)) {
            size += count;
            if (size == body.length) {
                memory.cover(Math.min(2 * size, bytesMax + 1));
                body = Arrays.copyOf(body, Math.min(2 * size, bytesMax + 1));
            }
        }
        return Arrays.copyOf(body, size);
    }

    /** Reads and drops the rest of a refused body, after the response: a client that is still sending would lose the response to a reset. */
    public static void discardUnread(ServerRequest request) {
        Unread unread = request.context().get(Unread.class).orElse(null);
        if (unread == null) {
            return;
        }
        byte[] piece = new byte[16 * 1024];
        try {
            long discarded = 0;
            for (int count = 0; count >= 0 && !HTTP_DISCARDED_BODY_BYTES.isReachedBy(discarded); discarded += count) {
                count = unread.in().read(piece);
            }
        } catch (IOException | RuntimeException e) {
            throw new CloseConnectionException("the client stopped sending a refused body", e);
        }
    }
}
