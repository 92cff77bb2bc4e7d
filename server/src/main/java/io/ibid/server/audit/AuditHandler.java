package io.ibid.server.audit;

import static io.ibid.server.threshold.OperationsThreshold.AUDIT_PAGE_ENTRIES;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code GET /api/v5/audit?limit=N&before=ID}: the latest entries of the audit log, as far as the key may see them. */
public final class AuditHandler {
    private static final long DEFAULT_LIMIT = 100;

    private final AuditLog log;
    private final Function<String, Map<String, @Nullable Value>> askOthers;

    /** @param askOthers gives the response of each other server of a cluster to a request, by address; null for one that fails */
    public AuditHandler(AuditLog log, Function<String, Map<String, @Nullable Value>> askOthers) {
        this.askOthers = askOthers;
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
        Value database = Value.of(exchange.databaseId());
        long before = positive(exchange, "before", Long.MAX_VALUE);
        List<Value> own = log.latest(
                (int) limit, before, entry -> showsAll || entry.get("database").equals(database));
        String target = (showsAll ? "" : "/" + exchange.databaseId()) + "/api/v5/audit?limit=" + limit
                + (before == Long.MAX_VALUE ? "" : "&before=" + before);
        exchange.sendJson(
                200,
                merge(own, exchange.principal().equals(Principal.SERVER) ? Map.of() : askOthers.apply(target), (int)
                        limit));
    }

    /** Each server of a cluster records what it has served itself. Ids are times, so they order the entries of all. */
    private static Value merge(List<Value> own, Map<String, @Nullable Value> others, int limit) {
        List<Value> entries = new ArrayList<>(own);
        List<Value> unreachable = new ArrayList<>();
        others.forEach((address, response) -> {
            if (response instanceof Value.Struct page && page.get("items") instanceof Value.Array(List<Value> items)) {
                entries.addAll(items);
            } else {
                unreachable.add(Value.of(address));
            }
        });
        entries.sort(Comparator.comparingLong(entry ->
                entry instanceof Value.Struct fields && fields.get("id") instanceof Value.Int(long id) ? id : 0));
        Value.Struct.Builder page = Value.Struct.builder()
                .put(
                        "items",
                        new Value.Array(
                                List.copyOf(entries.subList(Math.max(0, entries.size() - limit), entries.size()))));
        if (!unreachable.isEmpty()) {
            page.put("unreachableServers", new Value.Array(unreachable));
        }
        return page.build();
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
