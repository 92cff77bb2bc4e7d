package io.ibid.server.api;

import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.sync.PresenceJson;
import io.ibid.peer.runtime.sync.PresenceJson.Peer;
import io.ibid.server.http.Format;
import io.ibid.server.routing.Exchange;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;

/** {@code GET /presence}: the SDK's presence graph. A server takes no part in the mesh, so it lists its connected devices instead. */
public final class PresenceHandler {
    private PresenceHandler() {}

    public static void send(Exchange exchange) {
        MeshHandler.requireAccess(exchange.principal());
        OpenDatabase database = exchange.database().open();
        PresenceGraph mesh = database.mesh().graph();
        Peer local = new Peer(
                database.peerKey(),
                database.mesh().description(),
                database.sync().ownIdentityMetadata(),
                mesh.hasServer(),
                database.options().server() ? List.of() : mesh.connections());
        List<Peer> remote = database.options().server()
                ? devices(database)
                : PresenceJson.others(mesh, database.sync().identityMetadata());
        exchange.send(
                200, Format.JSON.mediaType(), PresenceJson.graph(local, remote).getBytes(StandardCharsets.UTF_8));
    }

    /** The rows of {@code system:peers}, which has a device twice while it reconnects. */
    private static List<Peer> devices(OpenDatabase database) {
        Function<PeerKey, Value.Struct> identityMetadata = database.sync().identityMetadata();
        return database.remoteQueries().rows().stream()
                .map(row -> device(row, identityMetadata))
                .distinct()
                .toList();
    }

    private static Peer device(Value.Struct row, Function<PeerKey, Value.Struct> identityMetadata) {
        String key = text(row, "_id");
        PeerDescription description = new PeerDescription(
                text(row, "deviceName"),
                text(row, "os"),
                text(row, "dittoSdkVersion"),
                row.get("peerMetadata") instanceof Value.Struct metadata ? Json.write(metadata) : "");
        return new Peer(key, description, identityMetadata.apply(PeerKey.parse(key)), true, List.of());
    }

    private static String text(Value.Struct row, String field) {
        return row.get(field) instanceof Value.Text(String text) ? text : "";
    }
}
