package io.ibid.server.api;

import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.sync.PresenceJson;
import io.ibid.runtime.sync.PresenceJson.Peer;
import io.ibid.server.http.Format;
import io.ibid.server.routing.Exchange;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * {@code GET /presence}: the SDK's presence graph. A server lists its connected devices, and those that it reaches
 * through them.
 */
public final class PresenceHandler {
    private PresenceHandler() {}

    public static void send(Exchange exchange) {

        OpenDatabase database = exchange.database().open();
        PresenceGraph mesh = database.mesh().graph();
        Peer local = new Peer(
                database.peerKey(),
                database.mesh().description(),
                database.sync().ownIdentityMetadata(),
                mesh.hasServer(),
                database.options().server() ? List.of() : mesh.connections());
        List<Peer> remote = database.options().server()
                ? devices(database, mesh)
                : PresenceJson.others(mesh, database.sync().identityMetadata(), System.currentTimeMillis());
        exchange.send(
                200, Format.JSON.mediaType(), PresenceJson.graph(local, remote).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the rows of {@code system:peers}. The devices that form a mesh are shown as in the graph, but without
     * their links to this server.
     */
    private static List<Peer> devices(OpenDatabase database, PresenceGraph mesh) {
        Function<PeerKey, Value.Struct> identityMetadata = database.sync().identityMetadata();
        Map<String, Peer> devices = new HashMap<>();
        for (Value.Struct row : database.reachablePeers().rows()) {
            devices.put(text(row, "_id"), device(row, identityMetadata));
        }
        PeerKey server = PeerKey.parse(database.peerKey());
        for (Peer peer : PresenceJson.others(mesh, identityMetadata, System.currentTimeMillis())) {
            if (peer.description() != null) {
                devices.put(peer.key(), peer.withoutConnectionTo(server));
            }
        }
        return List.copyOf(devices.values());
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
