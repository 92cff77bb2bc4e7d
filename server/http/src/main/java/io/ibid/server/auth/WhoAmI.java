package io.ibid.server.auth;

import io.ibid.core.auth.Permissions;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.statement.AccessRule;
import io.ibid.runtime.version.Release;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;
import io.ibid.server.routing.Route;
import java.util.List;

/** {@code GET /api/v5/whoami}: describes the request's credential, and the database that the request addresses. */
public final class WhoAmI {
    private WhoAmI() {}

    /**
     * Returns the route's handler.
     *
     * @param extraRoutes the routes that the embedding program has added to the server's own
     */
    public static Route.Handler handler(List<Route> extraRoutes, boolean hasArchive) {
        boolean isRadioDemo =
                extraRoutes.stream().anyMatch(route -> route.path().equals("/api/v5/demo/cabin"));
        return exchange -> send(exchange, isRadioDemo, hasArchive);
    }

    private static void send(Exchange exchange, boolean isRadioDemo, boolean hasArchive) {
        Principal principal = exchange.principal();
        OpenDatabase database = exchange.database().open();
        FilledSets sets = principal.sets() == null ? null : principal.sets().filled();
        Permissions listed = sets == null ? principal.permissions() : sets.permissions();
        boolean isPartial =
                sets != null && !sets.credentialMembers().equals(sets.full().members());
        exchange.sendJson(
                200,
                Value.Struct.builder(8)
                        .put("name", Value.of(principal.name()))
                        .put("role", Value.of(principal.role().text()))
                        .put("isRestricted", Value.of(principal.isRestricted()))
                        .put("mayDiagnose", Value.of(AccessRule.DIAGNOSTICS.isMetBy(principal.permissions())))
                        .put("permissions", listed.toValue())
                        .put("hasFurtherPermissions", isPartial ? Value.TRUE : Value.MISSING)
                        .put(
                                "maxAttachmentBytes",
                                Value.of(exchange.limits().attachmentBytes().value()))
                        .put("database", Value.of(database.databaseId()))
                        .put("isDatabaseInPath", Value.of(exchange.hasDatabaseInPath()))
                        .put("kind", Value.of(database.options().server() ? "server" : "peer"))
                        .put("hasArchive", Value.of(hasArchive))
                        .put("peerKey", Value.of(database.peerKey()))
                        .put("version", Value.of(Release.VERSION))
                        .put("isRadioDemo", isRadioDemo ? Value.TRUE : Value.MISSING)
                        .build());
    }
}
