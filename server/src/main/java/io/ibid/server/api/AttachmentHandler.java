package io.ibid.server.api;

import io.helidon.http.HeaderNames;
import io.helidon.http.RequestException;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.TransferThreshold;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldContent;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.RequestBody;
import io.ibid.server.routing.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Serves and receives the contents of attachments. Runs in the connection's thread. */
public final class AttachmentHandler {
    private static final String BYTES = "application/octet-stream";

    private final PerDatabase<ServedDatabase> databases;

    public AttachmentHandler(PerDatabase<ServedDatabase> databases) {
        this.databases = databases;
    }

    public void send(Exchange exchange) {
        exchange.principal().requireUnrestricted();
        ServerResponse response = exchange.response();
        String id = exchange.parameter("id");
        try (HeldContent content = find(databases.of(exchange.database()), id)
                .orElseThrow(() -> notHere(id).refusal())) {
            response.header(HeaderNames.CONTENT_TYPE, BYTES);
            response.contentLength(content.length());
            if (exchange.isHead()) {
                response.send();
            } else {
                copy(content, response);
            }
        }
    }

    /** Stores the body as a content, and responds with its id and length. */
    public void receive(Exchange exchange) {
        exchange.principal().requireUnrestricted();
        ServerRequest request = exchange.request();
        String type = request.headers().first(HeaderNames.CONTENT_TYPE).orElse(BYTES);
        if (!type.equalsIgnoreCase(BYTES)) {
            throw new Failure(
                            415,
                            "http/unsupported-media-type",
                            "the body of an upload must be " + BYTES + ", not " + type)
                    .refusal();
        }
        // Not closed: its close would read on, to an end that may never come.
        InputStream body =
                request.content().hasEntity() ? request.content().inputStream() : InputStream.nullInputStream();
        try (HeldContent content = databases.of(exchange.database()).addAttachment(body)) {
            exchange.sendJson(
                    200,
                    Value.Struct.builder()
                            .put("id", Value.of(content.id().toString()))
                            .put("len", Value.of(content.length()))
                            .build());
        } catch (IbidException e) {
            throw RequestBody.closing(Failure.of(e, Deadline.ofRequest()));
        } catch (RequestException e) {
            if (e.status().code() != 413) {
                throw e;
            }
            throw RequestBody.closing(new Failure(
                    413,
                    "http/body-too-large",
                    "the attachment is larger than the limit of "
                            + Failure.size(TransferThreshold.UPLOAD_BYTES.value())));
        }
    }

    private static Optional<HeldContent> find(ServedDatabase database, String id) {
        return Optional.ofNullable(AttachmentId.parse(id)).flatMap(database::attachment);
    }

    private static Failure notHere(String id) {
        return new Failure(404, "store/attachment-not-found", "the attachment " + id + " was not found on this peer");
    }

    /** What goes wrong once bytes were sent can only be told by ending the connection before the announced length. */
    private static void copy(HeldContent content, ServerResponse response) {
        try (InputStream in = content.open();
                OutputStream out = response.outputStream()) {
            in.transferTo(out);
        } catch (IOException | UncheckedIOException e) {
            throw new CloseConnectionException("the attachment " + content.id() + " was not sent completely", e);
        }
    }
}
