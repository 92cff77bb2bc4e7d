package io.ibid.server.api;

import io.helidon.http.HeaderNames;
import io.helidon.http.ServerResponseHeaders;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.server.admission.Lease;
import io.ibid.server.admission.Resource;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.BoundedStream;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Limit;
import io.ibid.server.http.Limits;
import io.ibid.server.http.RequestBody;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Sends and receives the data of attachments, as streams. Runs on the connection's thread. */
public final class AttachmentHandler {
    private static final String BYTES = "application/octet-stream";
    private static final String FORM = "multipart/form-data";
    private static final int PIECE_BYTES = 256 << 10;

    private final PerDatabase<ServedDatabase> databases;

    public AttachmentHandler(PerDatabase<ServedDatabase> databases) {
        this.databases = databases;
    }

    private static Lease awaitPlace(Exchange exchange) throws InterruptedException {
        return exchange.share().await(Resource.ATTACHMENT_STREAMS, Deadline.ofRequest(exchange.limits()));
    }

    // ---- downloads

    /** Sends a blob, or the range of it that the request names. */
    public void send(Exchange exchange) throws InterruptedException {
        try (Lease place = awaitPlace(exchange);
                HeldBlob content = find(exchange)) {
            exchange.principal().requireValid();
            // The id is a hash of the data, which makes it a strong validator.
            String etag = "\"" + content.id() + "\"";
            ByteRange range = requestedRange(exchange, etag, content.length());
            boolean isCached = Objects.requireNonNullElse(exchange.header(HeaderNames.IF_NONE_MATCH), "")
                    .contains(etag);
            ByteRange sent = range == null ? new ByteRange(0, content.length()) : range;
            // Read the first piece before the response begins, so that damage or a failing object store is reported in
            // the status.
            byte[] first = isCached || exchange.isHead() ? new byte[0] : piece(content, sent.start(), sent);
            ServerResponseHeaders headers = exchange.response().headers();
            headers.set(HeaderNames.ETAG, etag);
            headers.set(HeaderNames.ACCEPT_RANGES, "bytes");
            headers.set(HeaderNames.CACHE_CONTROL, "private, no-cache");
            // Any device can write an attachment, so a browser must never run one as a page of this origin.
            headers.set(HeaderNames.CONTENT_DISPOSITION, "attachment");
            headers.set(HeaderNames.create("X-Content-Type-Options"), "nosniff");
            if (isCached) {
                exchange.response().status(304).send();
            } else if (range == null) {
                send(exchange, 200, content, sent, first);
            } else {
                headers.set(HeaderNames.CONTENT_RANGE, range.header(content.length()));
                send(exchange, 206, content, sent, first);
            }
        }
    }

    /** Finds the requested blob. One that the key may not read is reported as not found. */
    private HeldBlob find(Exchange exchange) {
        exchange.refreshPrincipal().requireValid(); // the request may have waited
        String id = exchange.parameter("id");
        return Optional.ofNullable(AttachmentId.parse(id))
                .flatMap(parsed -> databases.of(exchange.database()).download(parsed, exchange.principal()))
                .orElseThrow(() -> new Failure(
                                404,
                                "store/attachment-not-found",
                                "the attachment " + id + " was not found on this peer")
                        .rejection());
    }

    /**
     * Returns the requested range, or null for the whole blob. Ranges apply only to GET, and only if {@code If-Range}
     * is absent or names this blob.
     */
    private static @Nullable ByteRange requestedRange(Exchange exchange, String etag, long length) {
        String range = exchange.header(HeaderNames.RANGE);
        String condition = exchange.header(HeaderNames.IF_RANGE);
        boolean applies =
                !exchange.isHead() && (condition == null || condition.strip().equals(etag));
        return range != null && applies ? ByteRange.of(range, length) : null;
    }

    private static void send(Exchange exchange, int status, HeldBlob content, ByteRange range, byte[] first) {
        exchange.sendUncompressed(
                status,
                BYTES,
                range.end() - range.start(),
                out -> copy(content, range, first, exchange.principal(), out));
    }

    private static void copy(HeldBlob content, ByteRange range, byte[] first, Principal principal, OutputStream out)
            throws IOException {
        for (long offset = range.start(); offset < range.end(); offset += PIECE_BYTES) {
            if (!principal.isValid()) {
                throw new IOException(principal.invalidated().description());
            }
            out.write(offset == range.start() ? first : piece(content, offset, range));
        }
    }

    private static byte[] piece(HeldBlob content, long offset, ByteRange range) {
        return content.read(offset, (int) Math.min(PIECE_BYTES, range.end() - offset));
    }

    // ---- uploads

    /** Stores the field {@code file} of a form, or a body of raw bytes, and responds with the blob's id and length. */
    public void receive(Exchange exchange) throws InterruptedException {
        String contentType = Objects.requireNonNullElse(exchange.header(HeaderNames.CONTENT_TYPE), BYTES);
        boolean isForm = isForm(contentType);
        Limits limits = exchange.limits();
        Limit bodyLimit = isForm ? limits.formBytes() : limits.attachmentBytes();
        exchange.authenticateAs(exchange.principal().withoutSets()); // an upload belongs to no document yet
        Value token;
        try (Lease place = awaitPlace(exchange)) {
            token = RequestBody.stream(exchange.request(), bodyLimit, limits::attachmentTooLarge, body -> {
                InputStream file = isForm ? new MultipartFile(body, contentType) : body;
                return store(
                        exchange,
                        new BoundedStream(
                                exchange.principal().guard(file),
                                limits.attachmentBytes(),
                                limits::attachmentTooLarge));
            });
        }
        exchange.sendJson(200, token);
    }

    private Value store(Exchange exchange, InputStream file) {
        try (HeldBlob content = databases.of(exchange.database()).addAttachment(file, exchange.principal())) {
            exchange.principal().requireValid();
            return Value.Struct.builder()
                    .put("id", Value.of(content.id().toString()))
                    .put("len", Value.of(content.length()))
                    .build();
        }
    }

    private static boolean isForm(String contentType) {
        String type = contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        if (!type.equals(FORM) && !type.equals(BYTES)) {
            throw new Failure(
                            415,
                            "http/unsupported-media-type",
                            "the body of an upload must be " + FORM + " with a field named file, or " + BYTES + ", not "
                                    + contentType)
                    .rejection();
        }
        return type.equals(FORM);
    }
}
