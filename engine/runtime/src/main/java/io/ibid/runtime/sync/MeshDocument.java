package io.ibid.runtime.sync;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.Connection;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PeerDetails;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Typing;
import io.ibid.core.remote.RemoteQueries;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the document of {@code GET /api/v5/mesh} (docs/reference/http.md). It joins the presence graph,
 * {@code system:sync_peers} and the devices' small peer info. Any thread but the loop's.
 */
final class MeshDocument {
    /** The levels around the metadata of a peer: the document, the array of nodes, and the node. */
    private static final int NODE_LEVELS = 3;

    private final SortedMap<String, Node> nodes = new TreeMap<>();
    private final SortedMap<String, Value> linksById = new TreeMap<>();
    private final Node self;

    private static final class Node {
        private final String key;
        private final List<Node> neighbours = new ArrayList<>();
        private boolean isServer;
        private boolean hasServer;
        private @Nullable PeerDescription description;
        private @Nullable PeerDescription lastDescription;
        private @Nullable PeerDetails details;
        private @Nullable Grant login;
        private Value sync = Value.NULL;

        private Node(String key) {
            this.key = key;
        }
    }

    private MeshDocument(PeerKey own) {
        this.self = node(own.toString());
    }

    static Value.Struct of(Database database, boolean isServer, @Nullable PeerDescription description) {
        MeshDocument mesh = ofOthers(database);
        mesh.describeSelf(isServer, description, database.presence().details());
        try (Published snapshot = database.published()) {
            return mesh.toValue(snapshot.source(database.settings().reading()));
        }
    }

    /** Returns the other peers, except for servers that have no login here. */
    static List<KnownDevice> devices(Database database) {
        MeshDocument mesh = ofOthers(database);
        try (Published snapshot = database.published()) {
            Source source = snapshot.source(database.settings().reading());
            return mesh.nodes.values().stream()
                    .filter(node -> node != mesh.self && (!node.isServer || node.login != null))
                    .map(node -> device(node, report(node, source)))
                    .toList();
        }
    }

    private static KnownDevice device(Node node, Value.Struct report) {
        Value.Struct metadata = report.get("identity_service_metadata") instanceof Value.Struct reported
                ? reported
                : Value.Struct.EMPTY;
        Grant login = node.login != null
                ? node.login
                : new Grant(text(report, "user_id"), Permissions.NONE, metadata, false, 0, Grant.NEVER);
        return new KnownDevice(PeerKey.parse(node.key), login);
    }

    private static MeshDocument ofOthers(Database database) {
        MeshDocument mesh = new MeshDocument(database.presence().own());
        database.sync().status().peerOverview().forEach(mesh::addSyncPeer);
        database.sync().status().lastLogins().forEach(mesh::addLastLogin);
        database.presence()
                .graph()
                .others()
                .forEach(member -> mesh.addMember(member, database.clock().wallMs()));
        for (RemoteQueries.ConnectedPeer peer : database.remoteQueries().connectedPeers()) {
            if (!peer.grant().userId().isEmpty()) {
                mesh.node(peer.key().toString()).login = peer.grant();
            }
        }
        for (Node node : mesh.nodes.values()) {
            if (node.neighbours.isEmpty()) {
                node.lastDescription = database.presence().lastDescriptionOf(PeerKey.parse(node.key));
            }
        }
        return mesh;
    }

    private Node node(String key) {
        return nodes.computeIfAbsent(key, Node::new);
    }

    private void describeSelf(boolean isServer, @Nullable PeerDescription description, PeerDetails details) {
        self.isServer = isServer;
        self.description = description;
        self.details = details;
        self.login = login(isServer ? null : details.identity());
    }

    private static @Nullable Grant login(@Nullable Attestation identity) {
        return identity == null ? null : identity.asGrant();
    }

    private void addSyncPeer(Value.Struct row) {
        if (row.get("_id") instanceof Value.Text(String key)) {
            Node peer = node(key);
            peer.isServer = row.get("role").equals(Value.of("server"));
            peer.sync = row;
            if (row.get("transport") instanceof Value.Text(String transport)) {
                addLink(self, peer, transport, row);
            }
        }
    }

    private void addLastLogin(PeerKey key, Grant login) {
        Node peer = nodes.get(key.toString());
        if (peer != null && !peer.isServer) {
            peer.login = login;
        }
    }

    private void addMember(PresenceGraph.Member member, long nowMs) {
        Node peer = node(member.key().toString());
        peer.hasServer = member.hasServer();
        peer.description = member.description();
        peer.details = member.details();
        peer.login = login(member.identityAt(nowMs));
        for (Connection connection : member.connections()) {
            addLink(node(connection.peer().toString()), peer, connection.transport(), Value.Struct.EMPTY);
        }
    }

    /** Adds a link, unless it has been described already. */
    private void addLink(Node from, Node to, String transport, Value.Struct counters) {
        String id = String.join(":", Stream.of(from.key, to.key).sorted().toList());
        if (!linksById.containsKey(id)) {
            from.neighbours.add(to);
            to.neighbours.add(from);
            linksById.put(
                    id,
                    Value.Struct.builder()
                            .put("id", Value.of(id))
                            .put("from", Value.of(from.key))
                            .put("to", Value.of(to.key))
                            .put("transport", Value.of(transport))
                            .put("connectionType", Value.of(PresenceJson.connectionType(transport)))
                            .put("sent", counters.get("sent"))
                            .put("received", counters.get("received"))
                            .put("lag", counters.get("lag"))
                            .build());
        }
    }

    private Value.Struct toValue(Source source) {
        Map<Node, Integer> hops = distances(List.of(self), List.of());
        Map<Node, Integer> serverHops = distances(
                nodes.values().stream()
                        .filter(node -> node.isServer && hops.containsKey(node))
                        .toList(),
                nodes.values().stream().filter(node -> node.hasServer).toList());
        List<Value> described = new ArrayList<>(nodes.size());
        for (Node node : nodes.values()) {
            described.add(describe(node, report(node, source), hops.get(node), serverHops.get(node)));
        }
        return Value.Struct.builder()
                .put("self", Value.of(self.key))
                .put("nodes", new Value.Array(described))
                .put("links", new Value.Array(List.copyOf(linksById.values())))
                .build();
    }

    /** Returns the number of links from each node to the nearest origin. A node without a path is missing. */
    private static Map<Node, Integer> distances(List<Node> origins, List<Node> nextToAnOrigin) {
        Map<Node, Integer> distances = new LinkedHashMap<>();
        List<Node> frontier = origins;
        for (int distance = 0; distance == 0 || !frontier.isEmpty(); distance++) {
            List<Node> next = new ArrayList<>(distance == 0 ? nextToAnOrigin : List.of());
            for (Node node : frontier) {
                if (distances.putIfAbsent(node, distance) == null) {
                    next.addAll(node.neighbours);
                }
            }
            frontier = next;
        }
        return distances;
    }

    /** @param report the device's small peer info */
    private static Value describe(
            Node node, Value.Struct report, @Nullable Integer hops, @Nullable Integer serverHops) {
        PeerDescription description = description(node, report);
        return Value.Struct.builder()
                .put("peerKey", Value.of(node.key))
                .put("role", Value.of(node.isServer ? "server" : "device"))
                .put("status", Value.of(status(hops)))
                .put("deviceName", textOrNull(description.deviceName()))
                .put("os", textOrNull(description.os()))
                .put("platform", textOrNull(text(report, "ditto_sdk_platform")))
                .put("version", textOrNull(description.release()))
                .put("hops", hops == null ? Value.NULL : Value.of((long) hops))
                .put("serverHops", serverHops == null ? Value.NULL : Value.of((long) serverHops))
                .put("syncGroup", node.details == null ? Value.NULL : Value.of(node.details.syncGroup()))
                .put("userID", node.login == null ? Value.NULL : Value.of(node.login.userId()))
                .put("peerMetadata", Nesting.fittedInto(NODE_LEVELS, PresenceJson.metadata(description.metadata())))
                .put(
                        "identityServiceMetadata",
                        node.login == null
                                ? Value.Struct.EMPTY
                                : Nesting.fittedInto(NODE_LEVELS, node.login.metadata()))
                .put("lastReportedAt", textOrNull(text(report, "last_updated_at")))
                .put("sync", node.sync)
                .build();
    }

    /** Returns the node's small peer info; empty if there is none. */
    private static Value.Struct report(Node node, Source source) {
        Row report = source.find(DocumentKey.SMALL_PEER_INFO, DocumentId.of(Value.of(node.key)), Typing.FLEXIBLE);
        return report == null ? Value.Struct.EMPTY : report.document();
    }

    private static PeerDescription description(Node node, Value.Struct report) {
        if (node.description != null) {
            return node.description;
        }
        return report.isEmpty() && node.lastDescription != null ? node.lastDescription : reported(report);
    }

    private static PeerDescription reported(Value.Struct report) {
        return new PeerDescription(
                text(report, "device_name"),
                text(report, "os"),
                text(report, "ditto_sdk_version"),
                report.get("peer_metadata") instanceof Value.Struct metadata ? Json.write(metadata) : "");
    }

    private static String status(@Nullable Integer hops) {
        return switch (hops) {
            case null -> "offline";
            case 0 -> "self";
            case 1 -> "connected";
            default -> "relayed";
        };
    }

    private static String text(Value.Struct report, String field) {
        return report.get(field) instanceof Value.Text(String text) ? text : "";
    }

    private static Value textOrNull(String text) {
        return text.isEmpty() ? Value.NULL : Value.of(text);
    }
}
