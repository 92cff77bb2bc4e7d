package io.ibid.server.cluster;

import static io.ibid.core.threshold.ForwardingThreshold.FORWARDED_BUFFER_BYTES;
import static io.ibid.core.threshold.ForwardingThreshold.LEADER_WAIT_MS;
import static io.ibid.core.threshold.ServerThreshold.HTTP_CLIENT_WATCH_MS;
import static io.ibid.core.threshold.ServerThreshold.HTTP_WRITE_TIMEOUT_MS;

import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Method;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.ibid.server.http.ClientGoneException;
import io.ibid.server.http.Failure;
import io.ibid.server.http.RequestBody;
import io.ibid.server.http.TimedOutput;
import io.ibid.server.routing.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Passes one request to a leader, and its response back. Confined to the connection's thread.
 *
 * <p>A small body is buffered. Any other stays with the client until the leader asks for it with 100 Continue, so a request can turn to
 * another leader until one has accepted it. Once a request that may write was sent whole, it is never sent again.
 */
final class ForwardedRequest {
    private static final int PIECE_BYTES = 16 << 10;
    private static final byte[] LINE_END = {'\r', '\n'};

    /** How far the present attempt has come. */
    private enum Phase {
        /** The leader lacks some of the request, and the client's body is untouched or buffered. */
        OFFERING,
        /** The leader lacks some of the body, which cannot be read again. */
        UPLOADING,
        /** The leader may have run the request. */
        SENT,
        /** The client has the head of the response. */
        RELAYING
    }

    private final Exchange exchange;
    private final RouteKind kind;
    private final ForwardedHeaders headers;
    private final MemberConnections connections;
    private Phase phase = Phase.OFFERING;
    private long sentAtNs;

    ForwardedRequest(Exchange exchange, RouteKind kind, ForwardedHeaders headers, MemberConnections connections) {
        this.exchange = exchange;
        this.kind = kind;
        this.headers = headers;
        this.connections = connections;
    }

    /**
     * Returns the status of the response, once the client has it.
     *
     * @throws IOException if another attempt is safe
     * @throws Refusal 504 if the request may have written, 503 if it has not but cannot be repeated
     */
    int sendTo(String leader) throws IOException {
        phase = Phase.OFFERING;
        byte[] buffered = RequestBody.buffered(exchange.request());
        try (MemberConnections.Lease lease = connections.lease(leader, exchange.databaseId())) {
            MemberConnection connection = lease.connection();
            connection.whileSilent(HTTP_CLIENT_WATCH_MS.intValue(), () -> onSilence(connection));
            MemberResponse response = buffered != null ? sendWhole(connection, buffered) : stream(connection);
            if (response.status() == ForwardedHeaders.MISDIRECTED) {
                phase = Phase.OFFERING;
                throw new IOException("it does not lead yet, or no longer");
            }
            relay(response, lease);
            return response.status();
        } catch (IOException e) {
            if (phase == Phase.OFFERING || (phase == Phase.SENT && buffered != null && !RouteKind.mayWrite(exchange))) {
                throw e;
            }
            throw failure(e);
        }
    }

    private RuntimeException failure(IOException cause) {
        if (phase == Phase.RELAYING) {
            return new CloseConnectionException("the forwarded response is incomplete", cause);
        }
        String problem = "the connection to the leader of the database " + exchange.databaseId() + " was lost ("
                + cause.getMessage() + ")";
        return (phase == Phase.SENT && RouteKind.mayWrite(exchange)
                        ? Failure.outcomeUnknown(problem)
                        : Failure.unavailable(problem))
                .refusal();
    }

    /** A client that leaves closes the connection to the leader, which then cancels the statement. */
    private void onSilence(MemberConnection connection) {
        if (phase == Phase.SENT) {
            exchange.client().begin();
            // The leader ends a statement in time, unless the network between the two servers has failed.
            long limitMs = exchange.limits().timeoutMs().value() + 4 * LEADER_WAIT_MS.value();
            if (kind == RouteKind.STATEMENT && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentAtNs) > limitMs) {
                connection.abort("no response within " + limitMs + " ms");
            }
        }
        if (exchange.client().isGone()) {
            throw new ClientGoneException();
        }
    }

    private RequestHead head() {
        ServerRequest request = exchange.request();
        String query = request.query().rawValue();
        return headers.head(
                request.prologue().method().text(),
                request.path().rawPath() + (query.isEmpty() ? "" : "?" + query),
                request.headers(),
                ForwardedHeaders.address(
                        exchange.clientAddress(), request.remotePeer().port()),
                exchange.databaseId());
    }

    private MemberResponse sendWhole(MemberConnection connection, byte[] body) throws IOException {
        RequestHead head = head().add("Content-Length", Integer.toString(body.length));
        markSent();
        connection.send(head.bytes(), body);
        return MemberResponse.read(connection.reader());
    }

    private void markSent() {
        phase = Phase.SENT;
        sentAtNs = System.nanoTime();
    }

    private MemberResponse stream(MemberConnection connection) throws IOException {
        long length = RequestBody.declaredLength(exchange.request());
        RequestHead head = length < 0
                ? head().add("Transfer-Encoding", "chunked")
                : head().add("Content-Length", Long.toString(length));
        // A route that ignores its body runs on the head alone.
        boolean runsOnHead = !exchange.request().prologue().method().equals(Method.POST);
        if (runsOnHead) {
            markSent();
        }
        connection.send(head.add("Expect", "100-continue").bytes());
        MemberResponse response = MemberResponse.read(connection.reader());
        if (response.status() != 100) {
            return response;
        }
        phase = Phase.UPLOADING;
        exchange.response().header(HeaderValues.CONNECTION_CLOSE);
        try {
            upload(connection, length);
        } catch (IOException refusedEarly) {
            // The leader may have said why before it closed the connection.
            return MemberResponse.read(connection.reader());
        }
        exchange.response().headers().remove(HeaderNames.CONNECTION);
        return MemberResponse.read(connection.reader());
    }

    private void upload(MemberConnection connection, long length) throws IOException {
        RequestBody.Raw body = RequestBody.raw(exchange.request(), exchange.limits());
        byte[] piece = new byte[PIECE_BYTES];
        long total = 0;
        for (int count = body.read(piece); count >= 0; count = body.read(piece)) {
            total += count;
            if (total == length) {
                markSent();
            }
            if (length >= 0) {
                connection.send(Arrays.copyOf(piece, count));
            } else if (count > 0) {
                connection.send(chunkSize(count), Arrays.copyOf(piece, count), LINE_END);
            }
        }
        if (length < 0) {
            markSent();
            connection.send(chunkSize(0), LINE_END);
        }
    }

    private static byte[] chunkSize(int count) {
        return (Integer.toHexString(count) + "\r\n").getBytes(StandardCharsets.US_ASCII);
    }

    /** A short body is received before its head is passed on, so that its loss can still be reported. */
    private void relay(MemberResponse response, MemberConnections.Lease lease) throws IOException {
        long length = response.length();
        boolean hasBody = !exchange.isHead() && response.status() != 304;
        InputStream body = hasBody ? response.body(lease.connection().reader()) : InputStream.nullInputStream();
        boolean isReusable =
                phase == Phase.SENT && response.keepsConnection() && RequestBody.buffered(exchange.request()) != null;
        byte[] whole =
                !hasBody || (length >= 0 && !FORWARDED_BUFFER_BYTES.isExceededBy(length)) ? body.readAllBytes() : null;
        ServerResponse out = begin(response);
        if (whole != null && whole.length == 0) {
            out.send();
        } else if (whole != null) {
            out.send(whole);
        } else {
            copy(body, out);
        }
        if (isReusable) {
            lease.recycle();
        }
    }

    private ServerResponse begin(MemberResponse response) {
        ServerResponse out = exchange.response().status(Status.create(response.status()));
        for (Header header : response.headers()) {
            if (header.headerName().equals(HeaderNames.VARY)) {
                out.headers().add(header);
            } else if (ForwardedHeaders.isPassedOn(header.headerName())) {
                out.header(header);
            }
        }
        response.headers().contentLength().ifPresent(out::contentLength);
        if (phase == Phase.SENT && response.length() < 0 && !response.keepsConnection()) {
            exchange.client().begin(); // a stream of events, which may be silent for long
        }
        if (exchange.client().hasBegun() || (phase != Phase.SENT && !response.keepsConnection())) {
            out.header(HeaderValues.CONNECTION_CLOSE);
        }
        phase = Phase.RELAYING;
        return out;
    }

    /** The output is closed only after a complete body, since closing it sends the last chunk. */
    private static void copy(InputStream body, ServerResponse response) throws IOException {
        OutputStream out = new TimedOutput(response.outputStream(), HTTP_WRITE_TIMEOUT_MS);
        byte[] piece = new byte[PIECE_BYTES];
        for (int count = body.read(piece); count >= 0; count = body.read(piece)) {
            out.write(piece, 0, count);
            out.flush();
        }
        out.close();
    }
}
