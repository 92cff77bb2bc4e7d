package io.ibid.server.http;

import static io.ibid.core.threshold.ServerThreshold.HTTP_BODY_BYTES;
import static io.ibid.core.threshold.ServerThreshold.HTTP_DISCARDED_BODY_BYTES;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.RequestException;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** Reads the body of a request, up to a limit. */
public final class RequestBody {
    /** The rest of a refused body. It is kept in the request's context until the response is sent. */
    private record Unread(InputStream in) {}

    private RequestBody() {}

    /** @throws Refusal 413 above the limit, 400 when the body breaks off, 503 when there is no memory for it */
    public static byte[] read(ServerRequest request, BodyBudget.Share memory) throws InterruptedException {
        if (!request.content().hasEntity()) {
            return new byte[0];
        }
        long declared = request.headers().contentLength().orElse(-1);
        if (HTTP_BODY_BYTES.isExceededBy(declared) && request.headers().contains(HeaderValues.EXPECT_100)) {
            throw closing(tooLarge());
        }
        // Not closed: its close would read on, to an end that may never come.
        InputStream in = request.content().inputStream();
        try {
            return read(in, declared, memory);
        } catch (Refusal refusal) {
            request.context().register(new Unread(in));
            throw closing(refusal.failure());
        } catch (IOException | RuntimeException e) {
            // The web server reports a broken chunk by whatever its parser threw, and refuses a huge one itself.
            boolean isHuge =
                    e instanceof RequestException refused && refused.status().code() == 413;
            throw closing(
                    isHuge
                            ? tooLarge()
                            : new Failure(
                                    400, "http/bad-request", "the body is truncated or its chunks are malformed"));
        }
    }

    /** A refusal after which the connection is closed, because the rest of the body is not read. */
    public static Refusal closing(Failure failure) {
        return failure.with(HeaderNames.CONNECTION.defaultCase(), "close").refusal();
    }

    private static byte[] read(InputStream in, long declared, BodyBudget.Share memory)
            throws IOException, InterruptedException {
        requireWithinLimit(declared);
        int bytesMax = HTTP_BODY_BYTES.intValue();
        int length = declared >= 0 ? (int) declared + 1 : Math.min(8192, bytesMax + 1);
        memory.cover(length);
        byte[] body = new byte[length];
        int size = 0;
        // One byte more than there should be is asked for, so that the end is seen and nothing of the body is left
        // unread.
        for (int count = in.read(body); count >= 0; count = in.read(body, size, body.length - size)) {
            size += count;
            requireWithinLimit(size);
            if (size == body.length) {
                memory.cover(Math.min(2 * size, bytesMax + 1));
                body = Arrays.copyOf(body, Math.min(2 * size, bytesMax + 1));
            }
        }
        return Arrays.copyOf(body, size);
    }

    private static void requireWithinLimit(long bytes) {
        if (HTTP_BODY_BYTES.isExceededBy(bytes)) {
            throw tooLarge().refusal();
        }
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

    public static Failure tooLarge() {
        return new Failure(
                413,
                "http/body-too-large",
                "the body is larger than the limit of " + Failure.size(HTTP_BODY_BYTES.value()));
    }
}
