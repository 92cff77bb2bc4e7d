package io.ibid.server.admin;

import io.ibid.core.attachment.store.Erasure;
import io.ibid.core.attachment.store.UnreferencedBlobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.AttachmentStore;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;
import java.time.Instant;
import java.util.List;

/** Lists and erases the attachments that no document refers to. */
public final class ErasureHandler {
    private static final int PAGE_ROWS = 1_000;

    private final AuditLog audit;

    public ErasureHandler(AuditLog audit) {
        this.audit = audit;
    }

    /**
     * {@code GET /api/v5/unreferenced-attachments}: sends one page. Its {@code next} is the {@code after} parameter for
     * the following page.
     */
    public void list(Exchange exchange) {
        String after = exchange.request().query().first("after").orElse("");
        AttachmentId last = AttachmentId.parse(after);
        if (last == null && !after.isEmpty()) {
            throw new IbidException(
                    ErrorCode.VALIDATION, "the parameter after is not the id of an attachment: " + after);
        }
        List<UnreferencedBlobs.Listed> page = attachments(exchange).unreferenced(last, PAGE_ROWS);
        exchange.sendJson(
                200,
                Value.Struct.builder()
                        .put(
                                "attachments",
                                new Value.Array(
                                        page.stream().map(ErasureHandler::row).toList()))
                        .put(
                                "next",
                                page.size() < PAGE_ROWS
                                        ? Value.NULL
                                        : Value.of(page.getLast().id().toString()))
                        .build());
    }

    private static Value row(UnreferencedBlobs.Listed content) {
        long sinceMs = content.sinceMs();
        return Value.Struct.builder()
                .put("id", Value.of(content.id().toString()))
                .put("len", Value.of(content.length()))
                .put(
                        "since",
                        sinceMs == 0
                                ? Value.NULL
                                : Value.of(Instant.ofEpochMilli(sinceMs).toString()))
                .build();
    }

    /** {@code DELETE /api/v5/attachments/{id}}. */
    public void erase(Exchange exchange) {
        String id = exchange.parameter("id");
        AttachmentId parsed = AttachmentId.parse(id);
        exchange.beginCommits();
        Erasure outcome =
                parsed == null ? new Erasure.NotFound() : attachments(exchange).erase(parsed);
        Erasure.Done erased = requireDone(exchange, "the attachment " + id, outcome);
        respond(
                exchange,
                "attachment.erase",
                Value.Struct.builder()
                        .put("id", Value.of(id))
                        .put("len", Value.of(erased.bytes()))
                        .build());
    }

    /** {@code DELETE /api/v5/unreferenced-attachments}. */
    public void eraseAll(Exchange exchange) {
        exchange.beginCommits();
        Erasure.Done erased =
                requireDone(exchange, "the attachments", attachments(exchange).eraseUnreferenced());
        respond(
                exchange,
                "attachment.erase_unreferenced",
                Value.Struct.builder()
                        .put("erased", Value.of(erased.count()))
                        .put("bytes", Value.of(erased.bytes()))
                        .put("kept", Value.of(erased.kept()))
                        .build());
    }

    private void respond(Exchange exchange, String action, Value.Struct result) {
        audit.record(exchange, action, result);
        exchange.sendJson(200, result);
    }

    private static Erasure.Done requireDone(Exchange exchange, String what, Erasure outcome) {
        return switch (outcome) {
            case Erasure.Done done -> done;
            case Erasure.NotFound none ->
                throw new Failure(
                                404, ErrorCode.STORE_ATTACHMENT_NOT_FOUND.text(), what + " was not found on this peer")
                        .rejection();
            case Erasure.Referenced(DocumentKey document) ->
                throw Failure.conflict(
                                "cannot erase " + what + ": " + describe(exchange, document)
                                        + " still refers to it, perhaps in a hidden concurrent value. Delete the document, or UNSET the field")
                        .rejection();
            case Erasure.Busy(String reason) ->
                throw Failure.conflict(
                                "cannot erase " + what + " now, because " + reason + "; try again when that has ended")
                        .with("Retry-After", "5")
                        .rejection();
            case Erasure.Failed(Throwable cause) ->
                throw Failure.of(cause, Deadline.ofRequest()).rejection();
        };
    }

    private static String describe(Exchange exchange, DocumentKey document) {
        return exchange.principal().permissions().mayRead(document.collection(), document.id())
                ? "the document " + Json.write(document.id().value()) + " of " + document.collection()
                : "a document";
    }

    private static AttachmentStore attachments(Exchange exchange) {
        return exchange.database().open().attachments();
    }
}
