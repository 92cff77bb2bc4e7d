package io.ibid.server.forward;

import static io.ibid.server.threshold.ForwardingThreshold.FORWARDED_BUFFER_BYTES;
import static io.ibid.server.threshold.ForwardingThreshold.LEADER_WAIT_MS;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.ibid.peer.transport.http.Response;
import io.ibid.server.http.ClientGoneException;
import io.ibid.server.http.ClientWatch;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Limit;
import io.ibid.server.http.Limits;
import io.ibid.server.http.RequestBody;
import io.ibid.server.routing.Exchange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Passes one request to a leader, and its response back. Confined to the connection's thread.
 *
 * <p>A small body is buffered. A larger body is not read from the client until the leader asks for it with 100
 * Continue, so the request can be redirected to another leader until one has accepted it. Once a request that may write
 * has been sent completely, it is never sent again.
 */
final class ForwardedRequest {
    private static final int PIECE_BYTES = 16 << 10;
    private static final byte[] LINE_END = {'\r', '\n'};

    /** The progress of the current attempt. */
    private enum Phase {
        /** The leader has not seen the request, or has rejected it as misdirected. */
        UNSENT,
        /** The leader has only the head, which is enough for a route that ignores its body. */
        ANNOUNCED,
        /** The leader lacks a part of the body, and the parts already sent cannot be read from the client again. */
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
    private final BooleanSupplier isStopping;
    private Phase phase = Phase.UNSENT;
    private long sentAtNs;

    ForwardedRequest(
            Exchange exchange,
            RouteKind kind,
            ForwardedHeaders headers,
            MemberConnections connections,
            BooleanSupplier isStopping) {
        this.isStopping = isStopping;
        this.exchange = exchange;
        this.kind = kind;
        this.headers = headers;
        this.connections = connections;
    }

    /**
     * Forwards the request, and returns the status of the response once the client has it.
     *
     * @throws IOException if another attempt is safe
     * @throws Rejection 504 if the request may have written, 503 if it has not written but cannot be repeated
     */
    int sendTo(String leader) throws IOException {
        phase = Phase.UNSENT;
        byte[] buffered = RequestBody.buffered(exchange.request());
        try (MemberConnections.Lease lease = connections.lease(leader, exchange.databaseId())) {
            MemberConnection connection = lease.connection();
            connection.whileSilent(ClientWatch.CHECK_EVERY_MS, () -> onSilence(connection));
            Response response = buffered != null ? sendWhole(connection, buffered) : stream(connection);
            if (response.status() == ForwardedHeaders.MISDIRECTED) {
                phase = Phase.UNSENT;
                throw new IOException("it does not lead yet, or no longer");
            }
            relay(response, lease);
            return response.status();
        } catch (IOException e) {
            boolean isBodyAtHand =
                    phase != Phase.RELAYING && (buffered != null || phase.compareTo(Phase.UPLOADING) < 0);
            if (isBodyAtHand && !mayHaveWritten()) {
                throw e;
            }
            throw failure(e);
        }
    }

    private boolean mayHaveWritten() {
        return switch (phase) {
            case UNSENT, UPLOADING -> false;
            case ANNOUNCED -> (kind == RouteKind.OTHER || kind == RouteKind.OPERATOR) && RouteKind.mayWrite(exchange);
            case SENT, RELAYING -> RouteKind.mayWrite(exchange);
        };
    }

    private RuntimeException failure(IOException cause) {
        if (phase == Phase.RELAYING) {
            return new CloseConnectionException("the forwarded response is incomplete", cause);
        }
        return (mayHaveWritten() ? Failure.outcomeUnknown(lost(cause)) : Failure.unavailable(lost(cause))).rejection();
    }

    private String lost(IOException cause) {
        return "the connection to the leader of the database " + exchange.databaseId() + " was lost ("
                + cause.getMessage() + ")";
    }

    /**
     * Runs periodically while the leader sends nothing. If the client has disconnected, it closes the connection to the
     * leader, which then cancels the statement.
     */
    private void onSilence(MemberConnection connection) {
        if (phase == Phase.SENT) {
            exchange.client().beginIfSlow(sentAtNs);
            // The leader ends a statement in time, unless the network between the two servers has failed.
            long limitMs = exchange.limits().timeoutMs().value() + 4 * LEADER_WAIT_MS.value();
            if (kind == RouteKind.STATEMENT && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentAtNs) > limitMs) {
                connection.abort("no response within " + limitMs + " ms");
            }
        }
        if (exchange.client().isGone()) {
            throw new ClientGoneException();
        }
        endStreamIfStopping(connection);
    }

    private void endStreamIfStopping(MemberConnection connection) {
        if (kind == RouteKind.STREAM && phase == Phase.RELAYING && isStopping.getAsBoolean()) {
            connection.abort("this server is stopping");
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

    private Response sendWhole(MemberConnection connection, byte[] body) throws IOException {
        RequestHead head = head().add("Content-Length", Integer.toString(body.length));
        markSent();
        connection.send(head.bytes(), body);
        return Response.read(connection.in());
    }

    private void markSent() {
        phase = Phase.SENT;
        sentAtNs = System.nanoTime();
    }

    private Response stream(MemberConnection connection) throws IOException {
        long length = RequestBody.declaredLength(exchange.request());
        RequestHead head = length < 0
                ? head().add("Transfer-Encoding", "chunked")
                : head().add("Content-Length", Long.toString(length));
        phase = Phase.ANNOUNCED;
        connection.send(head.add("Expect", "100-continue").bytes());
        Response response = Response.readInterimOrFinal(connection.in());
        if (response.status() != 100) {
            if (response.status() != ForwardedHeaders.MISDIRECTED) {
                RequestBody.reject(exchange.request());
                exchange.response().header(HeaderValues.CONNECTION_CLOSE);
            }
            return response;
        }
        phase = Phase.UPLOADING;
        exchange.response().header(HeaderValues.CONNECTION_CLOSE);
        try {
            upload(connection, length);
        } catch (IOException rejectedEarly) {
            // The leader may have sent an error response before it closed the connection.
            return Response.read(connection.in());
        }
        if (phase == Phase.SENT) {
            exchange.response().headers().remove(HeaderNames.CONNECTION);
        }
        return Response.read(connection.in());
    }

    /**
     * Copies the body to the leader. It stops once the body exceeds the limit, because the leader has rejected the body
     * by then.
     */
    private void upload(MemberConnection connection, long length) throws IOException {
        Limits limits = exchange.limits();
        boolean isFile = kind == RouteKind.UPLOAD || kind == RouteKind.IMPORT;
        Limit limit = isFile ? limits.formBytes() : limits.bodyBytes();
        RequestBody.Raw body =
                RequestBody.raw(exchange.request(), limit, isFile ? limits::attachmentTooLarge : limits::bodyTooLarge);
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
            if (length < 0 && limit.isExceededBy(total)) {
                return;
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

    /**
     * Passes the response to the client. A short body is received before the head is passed on, so that its loss can
     * still be reported with a status.
     */
    private void relay(Response response, MemberConnections.Lease lease) throws IOException {
        MemberConnection connection = lease.connection();
        boolean isReusable = phase == Phase.SENT && response.keepsConnection();
        long length = response.contentLength();
        if (exchange.isHead() || !response.hasBody() || length == 0) {
            begin(response).send();
        } else if (length > 0 && !FORWARDED_BUFFER_BYTES.isExceededBy(length)) {
            ByteArrayOutputStream body = new ByteArrayOutputStream((int) length);
            response.readBody(connection.in(), body);
            begin(response).send(body.toByteArray());
        } else {
            copy(response, begin(response), connection);
        }
        if (isReusable) {
            lease.recycle();
        }
    }

    private ServerResponse begin(Response response) throws IOException {
        long length = response.contentLength();
        ServerResponse out = exchange.response().status(Status.create(response.status()));
        response.headers().forEach((spelling, value) -> {
            HeaderName name = HeaderNames.create(spelling);
            if (name.equals(HeaderNames.VARY)) {
                out.headers().add(name, value);
            } else if (ForwardedHeaders.isPassedOn(name)) {
                out.header(name, value);
            }
        });
        if (length >= 0) {
            out.contentLength(length);
        }
        if (phase == Phase.SENT && response.isChunked() && !response.keepsConnection()) {
            exchange.client().begin(); // a stream of events, which may be silent for long
        }
        if (exchange.client().hasBegun()) {
            out.header(HeaderValues.CONNECTION_CLOSE);
        }
        phase = Phase.RELAYING;
        return out;
    }

    private void copy(Response response, ServerResponse out, MemberConnection connection) throws IOException {
        ResponseRelay relay = new ResponseRelay(out, () -> endStreamIfStopping(connection));
        try {
            response.readBody(connection.in(), relay);
            relay.finish();
        } catch (IOException e) {
            boolean isLiveQuery = kind == RouteKind.STREAM && response.status() == 200;
            if (!isLiveQuery) {
                throw e;
            }
            relay.endEventsWith(Failure.unavailable(lost(e)));
        }
    }
}
