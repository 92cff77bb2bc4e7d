package io.ibid.server;

import io.helidon.http.HeaderNames;
import io.helidon.http.RequestException;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.TransferThreshold;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldContent;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Serves and receives the contents of attachments. Runs in the connection's thread. */
final class AttachmentHandler {
    private static final String BYTES = "application/octet-stream";

    private final ServedDatabase database;
    private final ApiKey apiKey;

    AttachmentHandler(ServedDatabase database, ApiKey apiKey) {
        this.database = database;
        this.apiKey = apiKey;
    }

    /** @param isHead whether only its length is wanted */
    void send(ServerRequest request, String id, boolean isHead, ServerResponse response) {
        apiKey.require(request.headers().first(HeaderNames.AUTHORIZATION).orElse(null));
        try (HeldContent content = find(id).orElseThrow(() -> notHere(id).refusal())) {
            response.header(HeaderNames.CONTENT_TYPE, BYTES);
            response.contentLength(content.length());
            if (isHead) {
                response.send();
            } else {
                copy(content, response);
            }
        }
    }

    /** Stores the body as a content, and responds with its id and length. */
    void receive(ServerRequest request, ServerResponse response) {
        apiKey.require(request.headers().first(HeaderNames.AUTHORIZATION).orElse(null));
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
        try (HeldContent content = database.addAttachment(body)) {
            response.header(HeaderNames.CONTENT_TYPE, Format.JSON.mediaType());
            response.send(Json.write(Value.Struct.builder()
                            .put("id", Value.of(content.id().toString()))
                            .put("len", Value.of(content.length()))
                            .build())
                    .getBytes(StandardCharsets.UTF_8));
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

    private Optional<HeldContent> find(String id) {
        AttachmentId parsed = AttachmentId.parse(id);
        try {
            return parsed == null ? Optional.empty() : database.attachment(parsed);
        } catch (IbidException e) {
            throw Failure.of(e, Deadline.ofRequest()).refusal();
        }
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
