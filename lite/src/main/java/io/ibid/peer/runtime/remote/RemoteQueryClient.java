package io.ibid.peer.runtime.remote;

import io.ibid.core.database.Database;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.query.RemoteQuery;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Typing;
import io.ibid.core.remote.RemoteQueries;
import io.ibid.core.remote.RemoteRequest;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.statement.ExecuteOptions;
import io.ibid.peer.runtime.statement.Execution;
import io.ibid.peer.runtime.statement.Statements;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.peer.runtime.thread.StatementThread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Sends remote queries to the devices that this peer can reach, directly or through relays. It also is the collection {@code system:peers},
 * which lists those devices with what they have reported about themselves. Any thread but the loop's.
 */
public final class RemoteQueryClient implements SystemCollection {
    /** Pairs of field names: in {@code system:peers}, and in the document that a device writes about itself. */
    private static final String[][] REPORTED_FIELDS = {
        {"deviceName", "device_name"},
        {"os", "os"},
        {"dittoSdkVersion", "ditto_sdk_version"},
        {"peerMetadata", "peer_metadata"},
        {"metadata", "metadata"}
    };

    private final Database database;
    private final Loop loop;
    private final Statements statements;
    private final boolean isServer;

    public RemoteQueryClient(Database database, Loop loop, Statements statements, boolean isServer) {
        this.database = database;
        this.loop = loop;
        this.statements = statements;
        this.isServer = isServer;
    }

    @Override
    public String name() {
        return RemoteQuery.PEERS;
    }

    /** The connected peers in the order in which they connected, and then those behind relays. */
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
            fields.put("peerMetadata", Json.parse(announced.metadata()));
        }
        Value.Struct.Builder row = Value.Struct.builder()
                .put("_id", key)
                .put(RemoteQuery.PEER_KEY, key)
                .put("isDittoServer", Value.of(isServer))
                .put("hops", Value.of(hops));
        fields.forEach(row::put);
        return row.build();
    }

    /**
     * Sends a statement {@code SYNC CONTEXT (PEERS WHERE condition) SELECT ...}.
     *
     * @param isTooLarge whether so many bytes are beyond the limit for all responses together
     * @throws IbidException for everything that is wrong with the statement
     */
    public RemoteQueryCall send(String text, Value.Struct arguments, boolean strict, LongPredicate isTooLarge) {
        RemoteQuery query = StatementThread.prepare(
                text, () -> RemoteQuery.prepare(text, database.settings().options(strict)));
        List<PeerKey> devices = new ArrayList<>();
        try (Execution peers = statements.read(query.peers(), arguments, ExecuteOptions.FLEXIBLE)) {
            for (ResultRow row = peers.next(); row != null; row = peers.next()) {
                if (row.value().get("isDittoServer").equals(Value.FALSE)
                        && row.value().get(RemoteQuery.PEER_KEY) instanceof Value.Text(String key)) {
                    devices.add(PeerKey.parse(key));
                }
            }
        }
        long timeoutMs = TimeUnit.SECONDS.toMillis(
                database.parameters().current().get(Catalogue.REMOTE_QUERY_REQUEST_TIMEOUT_SECS));
        RemoteRequest request = new RemoteRequest(query.question().text(), strict, arguments);
        return new RemoteQueryCall(loop, sender(), devices, request, timeoutMs, isTooLarge);
    }

    /** A server asks its own devices on their links, which those of version 0.1 also understand. */
    private RemoteQueryCall.Sender sender() {
        Set<PeerKey> ownDevices = database.remoteQueries().connectedPeers().stream()
                .map(RemoteQueries.ConnectedPeer::key)
                .collect(Collectors.toSet());
        return (to, request, limits, done) -> isServer && ownDevices.contains(to)
                ? database.remoteQueries().send(to, request, limits, done)
                : database.routedQueries().send(to, request, limits, done);
    }
}
