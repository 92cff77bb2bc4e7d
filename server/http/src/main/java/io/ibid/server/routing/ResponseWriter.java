package io.ibid.server.routing;

import static io.ibid.server.threshold.ServerThreshold.HTTP_SPOOL_MEMORY_BYTES;
import static io.ibid.server.threshold.ServerThreshold.HTTP_WRITE_TIMEOUT_MS;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Method;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.ibid.core.error.IbidException;
import io.ibid.server.http.ApiResponse;
import io.ibid.server.http.ClientWatch;
import io.ibid.server.http.Format;
import io.ibid.server.http.Gzip;
import io.ibid.server.http.Spool;
import io.ibid.server.http.TimedOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the status, headers and body of one response. It compresses the body where that is worthwhile, and gives a
 * long body a write timeout.
 */
final class ResponseWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseWriter.class);

    private final ServerRequest request;
    private final ServerResponse response;
    private final ClientWatch client;

    ResponseWriter(ServerRequest request, ServerResponse response, ClientWatch client) {
        this.request = request;
        this.response = response;
        this.client = client;
    }

    boolean isHead() {
        return request.prologue().method().equals(Method.HEAD);
    }

    void send(int status, String contentType, byte[] body) {
        send(status, contentType, body.length, out -> out.write(body));
    }

    /**
     * Sends a response. A long one is cut off when the reader's credential becomes invalid. A short one is not, because
     * it may report a commit, and is sent at once anyway.
     */
    void send(ApiResponse apiResponse, Format format, Principal reader) {
        byte[] head = apiResponse.head(format);
        LongAdder tailBytes = new LongAdder();
        apiResponse.tail(format, piece -> tailBytes.add(piece.length));
        Spool rows = apiResponse.rows();
        setHeaders(apiResponse.headers());
        long length = head.length + (rows == null ? 0 : rows.size()) + tailBytes.sum();
        send(apiResponse.status(), format.mediaType(), length, out -> {
            out.write(head);
            if (rows != null) {
                rows.sendTo(rows.size() > HTTP_SPOOL_MEMORY_BYTES.value() ? reader.guard(out) : out);
            }
            apiResponse.tail(format, piece -> write(out, piece));
        });
    }

    /** Sends a body of a known length, with gzip if it is long and the client accepts that. */
    private void send(int status, String contentType, long length, Exchange.BodyWriter body) {
        if (Gzip.isWorthwhile(length)) {
            response.headers().add(HeaderNames.VARY, "Accept-Encoding");
            if (!isHead()
                    && Gzip.isAccepted(
                            request.headers().value(HeaderNames.ACCEPT_ENCODING).orElse(null))) {
                response.header(HeaderNames.CONTENT_ENCODING, "gzip");
                stream(status, contentType, length, out -> {
                    try (OutputStream compressed = Gzip.compressing(out)) {
                        body.writeTo(compressed);
                    }
                });
                return;
            }
        }
        sendUncompressed(status, contentType, length, body);
    }

    /** Sends a body of exactly this length, or only the length for HEAD. */
    void sendUncompressed(int status, String contentType, long length, Exchange.BodyWriter body) {
        response.contentLength(length);
        stream(status, contentType, length, body);
    }

    /** Sends the status and the body. A failure after the first byte can only be reported by closing the connection. */
    private void stream(int status, String contentType, long length, Exchange.BodyWriter body) {
        begin(status, contentType);
        // An empty stream would not send the status before a watched connection is closed.
        if (isHead() || length == 0) {
            response.send();
            return;
        }
        try (OutputStream out = output(length)) {
            body.writeTo(out);
        } catch (IOException | UncheckedIOException e) {
            throw new CloseConnectionException("the client closed the connection", e);
        } catch (IbidException e) {
            LOG.error("Cannot finish the response to {}: {}", request.path().rawPath(), e.getMessage());
            throw new CloseConnectionException("the response is incomplete", e);
        }
    }

    /**
     * Opens the output. A long body holds a file while it is sent, so it gets a write timeout. A short body avoids the
     * cost of the timers.
     */
    private OutputStream output(long length) {
        return length > HTTP_SPOOL_MEMORY_BYTES.value()
                ? new TimedOutput(response.outputStream(), HTTP_WRITE_TIMEOUT_MS)
                : response.outputStream();
    }

    void setHeaders(Map<String, String> headers) {
        headers.forEach((name, value) -> response.header(HeaderNames.create(name), value));
    }

    private void begin(int status, String contentType) {
        response.status(Status.create(status));
        response.header(HeaderNames.CONTENT_TYPE, contentType);
        if (client.hasBegun()) {
            response.header(HeaderValues.CONNECTION_CLOSE);
        }
    }

    private static void write(OutputStream out, byte[] piece) {
        try {
            out.write(piece);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
