package io.ibid.server;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.peer.runtime.attachment.HeldContent;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Gives the bytes of attachments. Runs in the connection's thread. */
final class AttachmentHandler {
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
            response.header(HeaderNames.CONTENT_TYPE, "application/octet-stream");
            response.contentLength(content.length());
            if (isHead) {
                response.send();
            } else {
                copy(content, response);
            }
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
        return new Failure(404, "store/attachment-not-found", "the attachment " + id + " is not here");
    }

    /** What goes wrong once bytes were sent can only be told by ending the connection before the announced length. */
    private static void copy(HeldContent content, ServerResponse response) {
        try (InputStream in = content.open();
                OutputStream out = response.outputStream()) {
            in.transferTo(out);
        } catch (IOException | UncheckedIOException e) {
            throw new CloseConnectionException("the attachment " + content.id() + " was not sent whole", e);
        }
    }
}
