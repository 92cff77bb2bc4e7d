package io.ibid.server.api;

import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;

/** {@code GET /api/v5/mesh}: all known peers and the links between them. */
public final class MeshHandler {
    private MeshHandler() {}

    public static void send(Exchange exchange) {
        requireAccess(exchange.principal());
        OpenDatabase database = exchange.database().open();
        exchange.sendJson(200, database.mesh().document(database.options().server()));
    }

    /** Names and metadata of devices belong to no document, so permissions cannot select among them. */
    public static void requireAccess(Principal principal) {
        if (!principal.permissions().readsEverything()) {
            principal.requireUnrestricted();
        }
    }
}
