package io.ibid.server.audit;

import static io.ibid.core.threshold.OperationsThreshold.AUDIT_PAGE_ENTRIES;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.server.routing.Exchange;
import java.util.List;

/** {@code GET /api/v5/audit?limit=N&before=ID}: the latest entries of the audit log, as far as the key may see them. */
public final class AuditHandler {
    private static final long DEFAULT_LIMIT = 100;

    private final AuditLog log;

    public AuditHandler(AuditLog log) {
        this.log = log;
    }

    public void list(Exchange exchange) {
        long limit = positive(exchange, "limit", DEFAULT_LIMIT);
        if (AUDIT_PAGE_ENTRIES.isExceededBy(limit)) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "limit must be at most " + AUDIT_PAGE_ENTRIES.value() + "; use before=ID for earlier entries");
        }
        boolean showsAll = exchange.addressesWholeServer();
        Value database = Value.of(exchange.database().id());
        List<Value> entries = log.latest(
                (int) limit,
                positive(exchange, "before", Long.MAX_VALUE),
                entry -> showsAll || entry.get("database").equals(database));
        exchange.sendJson(
                200,
                Value.Struct.builder().put("items", new Value.Array(entries)).build());
    }

    private static long positive(Exchange exchange, String name, long otherwise) {
        if (!exchange.request().query().contains(name)) {
            return otherwise;
        }
        String text = String.join(",", exchange.request().query().all(name));
        if (!text.matches("[1-9][0-9]{0,17}")) {
            throw new IbidException(ErrorCode.VALIDATION, name + " must be a positive integer, not '" + text + "'");
        }
        return Long.parseLong(text);
    }
}
