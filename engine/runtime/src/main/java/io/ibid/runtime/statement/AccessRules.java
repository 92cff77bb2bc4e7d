package io.ibid.runtime.statement;

import static io.ibid.runtime.statement.AccessRule.ADMIN;
import static io.ibid.runtime.statement.AccessRule.DIAGNOSTICS;
import static io.ibid.runtime.statement.AccessRule.NONE;
import static io.ibid.runtime.statement.AccessRule.OPERATOR;
import static io.ibid.runtime.statement.AccessRule.READ;
import static io.ibid.runtime.statement.AccessRule.READ_ALL;
import static io.ibid.runtime.statement.AccessRule.WRITE;
import static io.ibid.runtime.statement.AccessRule.WRITE_SOME;

import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.read.SystemRows;
import io.ibid.core.store.record.DocumentKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The one table of access rights. It has the {@link AccessRule} of every route, of every kind of statement, and of the
 * collections that have a rule. The server's dispatcher applies it to routes, and {@link Rights} applies it to
 * statements. {@code AccessRulesTest} compares the manual with it.
 */
public final class AccessRules {
    /** The rule for inserting into a {@code system:} collection, or deleting from one. */
    public static final AccessRule SYSTEM_CHANGE = ADMIN;

    private static final SortedMap<String, AccessRule> ROUTES = new TreeMap<>();
    private static final SortedMap<String, AccessRule> SYSTEM = new TreeMap<>();
    private static final Set<String> FOR_SMALL_PEERS = new TreeSet<>();

    /**
     * The rules of stored collections, which also cover their attachments. A device's report needs one because it
     * quotes the log.
     */
    private static final Map<String, AccessRule> STORED = new TreeMap<>();

    static {
        STORED.put(DocumentKey.SMALL_PEER_INFO, DIAGNOSTICS);
        STORED.put(SyncScopes.SUPPORT_BUNDLES, DIAGNOSTICS);
        route(NONE, "GET /_ditto/auth/cert");
        route(NONE, "POST /_ditto/auth/login");
        route(NONE, "GET /health");
        route(NONE, "GET /ready");
        route(NONE, "GET /openapi.json");
        route(NONE, "GET /api/v2/swagger.json");
        route(NONE, "GET /api/v4|v5/swagger.json");
        route(READ, "GET /api/v5/whoami");
        route(READ, "GET /api/v5/schema");
        route(READ, "POST /api/v4|v5/store/execute");
        route(READ, "POST /execute");
        route(READ, "POST /api/v4|v5/store/observe");
        route(READ, "POST /api/v4|v5/store/find");
        route(READ, "POST /api/v4|v5/store/findbyid");
        route(READ, "POST /api/v4|v5/store/count");
        route(READ, "GET /api/v5/export");
        route(READ, "GET /api/v4|v5/attachments/{id}");
        route(READ, "GET /attachments/{id}");
        route(READ_ALL, "GET /presence");
        route(READ_ALL, "GET /api/v5/mesh");
        route(READ_ALL, "GET /metrics");
        route(READ_ALL, "GET /api/v5/backup-status");
        route(READ_ALL, "GET /api/v5/demo");
        route(READ_ALL, "GET /api/v5/demo/cabin");
        route(READ_ALL, "GET /api/v5/connector-diagnosis");
        route(DIAGNOSTICS, "POST /api/v4|v5/sync/remote_execute");
        route(WRITE, "POST /api/v4|v5/store/write");
        route(WRITE_SOME, "POST /api/v5/import");
        route(WRITE_SOME, "POST /api/v4|v5/attachments/upload");
        route(WRITE_SOME, "POST /attachments/upload");
        route(ADMIN, "GET /api/v5/keys");
        route(ADMIN, "POST /api/v5/keys");
        route(ADMIN, "DELETE /api/v5/keys/{name}");
        route(ADMIN, "GET /api/v5/cluster");
        route(ADMIN, "DELETE /api/v5/mesh/{peerKey}");
        route(ADMIN, "DELETE /api/v4|v5/attachments/{id}");
        route(ADMIN, "DELETE /attachments/{id}");
        route(ADMIN, "GET /api/v5/unreferenced-attachments");
        route(ADMIN, "DELETE /api/v5/unreferenced-attachments");
        route(ADMIN, "GET /api/v4|v5/auth/revocations");
        route(ADMIN, "POST /api/v4|v5/auth/revocations");
        route(ADMIN, "GET /api/v5/refused");
        route(ADMIN, "POST /api/v5/refused/{id}/accept");
        route(ADMIN, "DELETE /api/v5/refused/{id}");
        route(ADMIN, "GET /api/v5/auth/permissions");
        route(ADMIN, "GET /api/v5/auth/hold");
        route(ADMIN, "DELETE /api/v5/auth/hold");
        route(ADMIN, "GET /api/v5/auth/providers");
        route(ADMIN, "GET /api/v5/auth/authority");
        route(ADMIN, "POST /api/v5/feeds");
        route(ADMIN, "GET /api/v5/feeds");
        route(ADMIN, "GET /api/v5/feeds/{name}");
        route(ADMIN, "DELETE /api/v5/feeds/{name}");
        route(ADMIN, "POST /api/v5/feeds/{name}/sink");
        route(ADMIN, "POST /api/v5/feeds/{name}/skip");
        route(ADMIN, "GET /api/v5/feed-hosts");
        route(OPERATOR, "POST /api/v5/feed-hosts");
        route(ADMIN, "POST /api/v5/connectors");
        route(ADMIN, "GET /api/v5/connectors");
        route(ADMIN, "GET /api/v5/connectors/{name}");
        route(ADMIN, "DELETE /api/v5/connectors/{name}");
        route(ADMIN, "POST /api/v5/connectors/{name}/connection");
        route(ADMIN, "POST /api/v5/connectors/{name}/resync");
        route(ADMIN, "POST /api/v5/connectors/{name}/retry");
        route(ADMIN, "POST /api/v5/connectors/{name}/give-up");
        route(ADMIN, "GET /api/v5/backup");
        route(ADMIN, "POST /api/v5/undo");
        route(ADMIN, "GET /api/v5/settings");
        route(ADMIN, "GET /api/v5/limits");
        route(ADMIN, "GET /api/v5/audit");
        route(ADMIN, "POST /api/v5/demo/links/{id}");
        route(ADMIN, "POST /api/v5/demo/peers/{name}/note");
        route(ADMIN, "POST /api/v5/demo/cabin/{name}/move");
        route(ADMIN, "POST /api/v5/demo/cabin/{name}/order");
        route(ADMIN, "POST /api/v5/demo/cabin/{name}/serve");
        route(OPERATOR, "POST /api/v5/limits");
        route(OPERATOR, "POST /api/v5/auth/authority/rotate");
        route(OPERATOR, "POST /api/v5/auth/authority/retire");
        route(OPERATOR, "POST /api/v5/auth/providers");
        route(OPERATOR, "DELETE /api/v5/auth/providers/{name}");
        route(OPERATOR, "GET /api/v5/databases");
        route(OPERATOR, "POST /api/v5/databases");
        route(OPERATOR, "DELETE /api/v5/databases/{id}");
        route(OPERATOR, "POST /api/v5/databases/{id}/recover");
    }

    static {
        sharedSystem(READ, "all_collections", "collections", "dual", "indexes");
        sharedSystem(READ_ALL, "collection_sizes", "data_sync_info", "peer_access", "peers", "system_info", "vitals");
        sharedSystem(READ_ALL, "sync_degradations", "sync_diagnosis", "sync_peers", "sync_subscriptions");
        sharedSystem(READ_ALL, "transports_info");
        system(READ_ALL, "active_requests", "request_history", "shared_statements", "metrics", "upstream");
        system(READ_ALL, "authors", "losses", "missing_attachments", "undelivered", "unsynced_evictions");
        system(READ_ALL, "undelivered_by_device");
        system(DIAGNOSTICS, "logs", "support_bundles");
        sharedSystem(ADMIN, "revocations");
        system(ADMIN, "refused");
    }

    private AccessRules() {}

    /**
     * Returns the rule of a kind of statement. The statement inside EXPLAIN, PROFILE or ADVISE must meet its own rule
     * too.
     */
    public static AccessRule of(StatementKind kind) {
        return switch (kind) {
            case SELECT, EXPLAIN, PROFILE, PROFILED_MUTATION, ADVISE -> READ;
            case INSERT, UPDATE, DELETE -> WRITE;
            case EVICT, SHOW, ALTER_SYSTEM, CREATE_INDEX, DROP_INDEX, ADVISE_AND_PROVISION, EXECUTE_FUNCTION -> ADMIN;
        };
    }

    private static void route(AccessRule rule, String route) {
        ROUTES.put(route, rule);
    }

    private static void system(AccessRule rule, String... names) {
        List.of(names).forEach(name -> SYSTEM.put(name, rule));
    }

    /** Adds system collections that the remote query of a small peer may read too. */
    private static void sharedSystem(AccessRule rule, String... names) {
        system(rule, names);
        FOR_SMALL_PEERS.addAll(List.of(names));
    }

    /** @param route its method and path, such as {@code GET /api/v5/keys} */
    public static AccessRule ofRoute(String route) {
        AccessRule rule = ROUTES.get(route);
        if (rule == null) {
            throw new IllegalArgumentException("the route " + route + " has no row in AccessRules");
        }
        return rule;
    }

    /** Returns the rule for reading a {@code system:} collection, given its name or an alias without the namespace. */
    public static AccessRule ofSystemCollection(String name) {
        return SYSTEM.getOrDefault(SystemRows.canonicalName(name), READ_ALL);
    }

    /** Returns the rule for naming a stored collection in a statement. */
    public static AccessRule ofCollection(String name) {
        return STORED.getOrDefault(name, READ);
    }

    public static SortedMap<String, AccessRule> routes() {
        return Collections.unmodifiableSortedMap(ROUTES);
    }

    public static SortedMap<String, AccessRule> systemCollections() {
        return Collections.unmodifiableSortedMap(SYSTEM);
    }

    /** Returns the stored collections that have a rule of their own. */
    public static Map<String, AccessRule> collections() {
        return Collections.unmodifiableMap(STORED);
    }

    /** Returns the system collections that a small peer may read, sorted by name. */
    static List<String> systemCollectionsOfSmallPeers() {
        return List.copyOf(FOR_SMALL_PEERS);
    }
}
