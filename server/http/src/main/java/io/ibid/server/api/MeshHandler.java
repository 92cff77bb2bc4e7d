package io.ibid.server.api;

import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.routing.Exchange;

/** {@code GET /api/v5/mesh}: all known peers and the links between them. */
public final class MeshHandler {
    private MeshHandler() {}

    public static void send(Exchange exchange) {
        OpenDatabase database = exchange.database().open();
        exchange.sendJson(200, database.mesh().document(database.options().server()));
    }
}
