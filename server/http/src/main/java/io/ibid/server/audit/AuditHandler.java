package io.ibid.server.audit;

import static io.ibid.server.threshold.OperationsThreshold.AUDIT_PAGE_ENTRIES;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code GET /api/v5/audit?limit=N&before=ID}: the latest entries of the audit log, as far as the key may see them. */
public final class AuditHandler {

    private static final Logger LOG = LoggerFactory.getLogger(AuditHandler.class);
    private static final long DEFAULT_LIMIT = 100;

    private final AuditLog log;
    private final Function<String, Map<String, @Nullable Value>> getFromOthers;

    /**
     * Creates the handler.
     *
     * @param getFromOthers sends a request to all other servers of a cluster, and returns their responses by address,
     *     with null for a server that fails
     */
    public AuditHandler(AuditLog log, Function<String, Map<String, @Nullable Value>> getFromOthers) {
        this.getFromOthers = getFromOthers;
        this.log = log;
    }

    public void list(Exchange exchange) {
        long limit = positive(exchange, "limit", DEFAULT_LIMIT);
        if (AUDIT_PAGE_ENTRIES.isExceededBy(limit)) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "limit must be at most " + AUDIT_PAGE_ENTRIES.value() + "; use before=ID for earlier entries");
        }
        String databaseId = exchange.addressesWholeServer() ? null : exchange.databaseId();
        long before = positive(exchange, "before", Long.MAX_VALUE);
        boolean includesOthers = !exchange.principal().equals(Principal.SERVER);
        List<Value> unreachable = new ArrayList<>();
        Value.Struct.Builder page = Value.Struct.builder()
                .put("items", new Value.Array(latest(databaseId, (int) limit, before, includesOthers, unreachable)));
        if (!unreachable.isEmpty()) {
            page.put("unreachableServers", new Value.Array(unreachable));
        }
        exchange.sendJson(200, page.build());
    }

    /** Writes the entries that a database's administrator may read, for a backup: as JSON lines, newest first. */
    public void export(String databaseId, OutputStream out) throws IOException {
        int limit = AUDIT_PAGE_ENTRIES.intValue();
        List<Value> unreachable = new ArrayList<>();
        long before = Long.MAX_VALUE;
        List<Value> page;
        do {
            page = latest(databaseId, limit, before, true, unreachable);
            for (Value entry : page.reversed()) {
                out.write((Json.write(entry) + "\n").getBytes(StandardCharsets.UTF_8));
                before = AuditFolder.idOf(entry);
            }
        } while (page.size() == limit);
        if (!unreachable.isEmpty()) {
            LOG.warn(
                    "A backup of the database {} lacks audit entries of {}, which did not respond",
                    databaseId,
                    Json.write(new Value.Array(unreachable.stream().distinct().toList())));
        }
    }

    /**
     * Merges the latest entries of all servers, because each server of a cluster records only the requests that it has
     * served. Ids are timestamps, so they order the entries across servers.
     *
     * @param unreachable receives the addresses of the servers that fail
     */
    private List<Value> latest(
            @Nullable String databaseId, int limit, long before, boolean includesOthers, List<Value> unreachable) {
        Set<Value> entries = new LinkedHashSet<>(log.latest(databaseId, limit, before));
        if (includesOthers) {
            String target = (databaseId == null ? "" : "/" + databaseId) + "/api/v5/audit?limit=" + limit
                    + (before == Long.MAX_VALUE ? "" : "&before=" + before);
            getFromOthers.apply(target).forEach((address, response) -> {
                if (response instanceof Value.Struct page
                        && page.get("items") instanceof Value.Array(List<Value> items)) {
                    entries.addAll(items);
                } else {
                    unreachable.add(Value.of(address));
                }
            });
        }
        return entries.stream()
                .sorted(Comparator.comparingLong(AuditFolder::idOf))
                .skip(Math.max(0, entries.size() - limit))
                .toList();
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
