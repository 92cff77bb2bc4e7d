package io.ibid.server.admin;

import io.ibid.core.refusal.RefusalReview;
import io.ibid.core.refusal.RefusedRow;
import io.ibid.core.refusal.RefusedWork;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes that list, accept and dismiss the work that a server has refused. */
public final class RefusedWorkHandler {
    private static final int PAGE_ROWS = 100;
    private static final long PAGE_BYTES = 4 << 20;

    private final AuditLog audit;

    public RefusedWorkHandler(AuditLog audit) {
        this.audit = audit;
    }

    /** {@code GET /api/v5/refused}: sends the oldest rows, and the number of all. */
    public void list(Exchange exchange) {
        String user = exchange.request().query().first("user").orElse(null);
        OpenDatabase database = exchange.database().open();
        exchange.sendJson(200, database.read(now -> page(now, database.clock().wallMs(), user)));
    }

    private static Value.Struct page(Published now, long nowMs, @Nullable String user) {
        List<RefusedRow> rows = RefusedWork.listed(now, nowMs).stream()
                .filter(row -> user == null || user.equals(row.details().userId()))
                .toList();
        List<Value> page = new ArrayList<>();
        for (long bytes = 0; page.size() < Math.min(rows.size(), PAGE_ROWS) && bytes < PAGE_BYTES; ) {
            page.add(rows.get(page.size()).toValue(now));
            bytes += Cbor.encode(page.getLast()).length;
        }
        return Value.Struct.builder()
                .put("refused", new Value.Array(page))
                .put("total", Value.of(rows.size()))
                .build();
    }

    /** {@code POST /api/v5/refused/{id}/accept}. */
    public void accept(Exchange exchange) {
        RefusalReview review = new RefusalReview(exchange.parameter("id"));
        OpenDatabase database = exchange.database().open();
        exchange.beginCommits();
        database.write("accepting refused work", review::accept);
        Value.Struct accepted = record(exchange, "refused.accept", review.outcome());
        database.write("accepting refused work", review::dismiss);
        exchange.sendJson(200, accepted);
    }

    /** {@code DELETE /api/v5/refused/{id}}. */
    public void dismiss(Exchange exchange) {
        RefusalReview review = new RefusalReview(exchange.parameter("id"));
        exchange.beginCommits();
        exchange.database().open().write("dismissing refused work", review::dismiss);
        exchange.sendJson(200, record(exchange, "refused.dismiss", review.outcome()));
    }

    /** Rejects the request unless it is done. The audit entry names no document, since an id may have to be erased. */
    private Value.Struct record(Exchange exchange, String action, RefusalReview.Outcome outcome) {
        String id = exchange.parameter("id");
        if (outcome == RefusalReview.Outcome.NOT_LISTED) {
            throw Failure.notFound("the refused work " + id + " is not listed; a newer version may have replaced it")
                    .rejection();
        }
        if (outcome == RefusalReview.Outcome.UNMERGEABLE) {
            throw Failure.conflict(
                            "cannot accept " + id
                                    + ": it is dated too far ahead, exceeds the bounds of a document, or builds on a"
                                    + " version that the server no longer has. Write its values with a statement, and dismiss it")
                    .rejection();
        }
        Value.Struct result = Value.Struct.EMPTY.with("id", Value.of(id));
        audit.record(exchange, action, result);
        return result;
    }
}
