package io.ibid.runtime.remote;

import io.ibid.core.database.Database;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.query.RemoteQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Typing;
import io.ibid.core.remote.RemoteQueries;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Value;
import io.ibid.runtime.sync.PresenceJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The collection {@code system:peers}: the peers that this one can reach, with the information that they have reported
 * about themselves.
 */
public record ReachablePeers(Database database) implements SystemCollection {
    /** Pairs of field names: in {@code system:peers}, and in the document that a device writes about itself. */
    private static final String[][] REPORTED_FIELDS = {
        {"deviceName", "device_name"},
        {"os", "os"},
        {"dittoSdkVersion", "ditto_sdk_version"},
        {"peerMetadata", "peer_metadata"},
        {"metadata", "metadata"}
    };

    @Override
    public String name() {
        return RemoteQuery.PEERS;
    }

    /** Returns the connected peers in the order in which they connected, and then those behind relays. */
    @Override
    public List<Value.Struct> rows() {
        PresenceGraph graph = database.presence().graph();
        Map<PeerKey, Value.Struct> rows = new LinkedHashMap<>();
        try (Published snapshot = database.published()) {
            Source source = snapshot.source(database.settings().reading());
            for (RemoteQueries.ConnectedPeer peer : database.remoteQueries().connectedPeers()) {
                rows.put(peer.key(), row(source, graph, peer.key(), peer.isServer(), 1));
            }
            graph.hops()
                    .forEach((key, hops) -> rows.computeIfAbsent(key, relayed -> row(source, graph, key, false, hops)));
        }
        return List.copyOf(rows.values());
    }

    /** Presence is more recent than small peer info, and so overrides it. */
    private static Value.Struct row(Source source, PresenceGraph graph, PeerKey peer, boolean isServer, int hops) {
        Value key = Value.of(peer.toString());
        Map<String, Value> fields = new LinkedHashMap<>();
        Row reported = source.find(DocumentKey.SMALL_PEER_INFO, DocumentId.of(key), Typing.FLEXIBLE);
        if (reported != null) {
            for (String[] names : REPORTED_FIELDS) {
                fields.put(names[0], reported.document().get(names[1]));
            }
        }
        PresenceGraph.Member member = graph.member(peer);
        PeerDescription announced = member == null ? null : member.description();
        if (announced != null) {
            fields.put("deviceName", Value.of(announced.deviceName()));
            fields.put("os", Value.of(announced.os()));
            fields.put("dittoSdkVersion", Value.of(announced.release()));
            fields.put("peerMetadata", Nesting.fittedInto(1, PresenceJson.metadata(announced.metadata())));
        }
        Value.Struct.Builder row = Value.Struct.builder()
                .put("_id", key)
                .put(RemoteQuery.PEER_KEY, key)
                .put("isDittoServer", Value.of(isServer))
                .put("hops", Value.of(hops));
        fields.forEach(row::put);
        return row.build();
    }
}
