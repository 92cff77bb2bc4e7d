package io.ibid.server;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Method;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.LongAdder;

/** Takes every request, finds out what it is for and sends what came of it. Runs in the connection's thread. */
final class Dispatcher implements Handler {
    private static final byte[] HEALTHY = "{\"status\":\"ok\"}".getBytes(StandardCharsets.UTF_8);

    private final String databaseId;
    private final ExecuteHandler executeHandler;
    private final RemoteHandler remoteHandler;
    private final AttachmentHandler attachmentHandler;

    Dispatcher(
            String databaseId,
            ExecuteHandler executeHandler,
            RemoteHandler remoteHandler,
            AttachmentHandler attachmentHandler) {
        this.remoteHandler = remoteHandler;
        this.databaseId = databaseId;
        this.executeHandler = executeHandler;
        this.attachmentHandler = attachmentHandler;
    }

    @Override
    public void handle(ServerRequest request, ServerResponse response) {
        Format format =
                Format.ofAccept(request.headers().first(HeaderNames.ACCEPT).orElse(null));
        ClientWatch client = ClientWatch.current();
        try {
            switch (Route.of(request.path().rawPath(), databaseId)) {
                case Route.Health health -> {
                    boolean isHead = isHeadOrGet(request);
                    response.header(HeaderNames.CONTENT_TYPE, Format.JSON.mediaType());
                    response.contentLength(HEALTHY.length);
                    response.send(isHead ? new byte[0] : HEALTHY);
                }
                case Route.Attachment(String id) -> {
                    boolean isHead = isHeadOrGet(request);
                    attachmentHandler.send(request, id, isHead, response);
                }
                case Route.AttachmentUpload upload -> {
                    requireMethod(request, Method.POST);
                    attachmentHandler.receive(request, response);
                }
                case Route.Execute(boolean strict) -> {
                    requireMethod(request, Method.POST);
                    try (Answer answer = executeHandler.execute(request, strict, format, client)) {
                        send(answer, format, client, false, response);
                    }
                }
                case Route.RemoteExecute(boolean strict) -> {
                    requireMethod(request, Method.POST);
                    try (Answer answer = remoteHandler.execute(request, strict, client)) {
                        send(answer, Format.JSON, client, false, response);
                    }
                }
                case Route.Unknown(String reason) -> throw new Failure(404, "http/not-found", reason).refusal();
            }
        } catch (Refusal refusal) {
            boolean isHead = request.prologue().method().equals(Method.HEAD);
            send(Answer.failed(QueryType.UNKNOWN, refusal.failure()), format, client, isHead, response);
        } catch (ClientGoneException e) {
            throw new CloseConnectionException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CloseConnectionException("the server is stopping", e);
        }
        closeIfSaid(request, response);
    }

    private static boolean isHeadOrGet(ServerRequest request) {
        boolean isHead = request.prologue().method().equals(Method.HEAD);
        if (!isHead) {
            requireMethod(request, Method.GET);
        }
        return isHead;
    }

    private static void requireMethod(ServerRequest request, Method allowed) {
        Method method = request.prologue().method();
        if (!method.equals(allowed)) {
            throw new Failure(
                            405,
                            "http/method-not-allowed",
                            method.text() + " is not allowed on this route; use " + allowed.text())
                    .with("Allow", allowed.text())
                    .refusal();
        }
    }

    private static void send(
            Answer answer, Format format, ClientWatch client, boolean isHead, ServerResponse response) {
        byte[] head = answer.head(format);
        LongAdder tailBytes = new LongAdder();
        answer.tail(format, piece -> tailBytes.add(piece.length));
        Spool rows = answer.rows();
        response.status(Status.create(answer.status()));
        response.header(HeaderNames.CONTENT_TYPE, format.mediaType());
        answer.headers().forEach((name, value) -> response.header(HeaderNames.create(name), value));
        if (client.hasBegun()) {
            response.header(HeaderValues.CONNECTION_CLOSE);
        }
        response.contentLength(head.length + (rows == null ? 0 : rows.size()) + tailBytes.sum());
        if (isHead) {
            response.send();
            return;
        }
        try (OutputStream out = response.outputStream()) {
            out.write(head);
            if (rows != null) {
                rows.sendTo(out);
            }
            answer.tail(format, piece -> write(out, piece));
            out.flush();
        } catch (IOException | UncheckedIOException e) {
            throw new CloseConnectionException("the client closed the connection", e);
        }
    }

    private static void write(OutputStream out, byte[] piece) {
        try {
            out.write(piece);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The web server announces that it closes a connection, but leaves the doing to the client. */
    private static void closeIfSaid(ServerRequest request, ServerResponse response) {
        if (response.headers().contains(HeaderValues.CONNECTION_CLOSE)
                || request.headers().contains(HeaderValues.CONNECTION_CLOSE)) {
            RequestBody.discardUnread(request);
            throw new CloseConnectionException("this was the last request of its connection");
        }
    }
}
