package io.ibid.runtime.sync;

import io.ibid.core.auth.Attestation;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.Connection;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the presence graph as JSON, for the SDKs and for HTTP. The keys have a fixed order, there is no white space,
 * and an unknown value is null.
 */
public final class PresenceJson {

    /**
     * One peer of the graph.
     *
     * @param description null as long as the peer has not sent it
     */
    public record Peer(
            String key,
            @Nullable PeerDescription description,
            Value.Struct identityMetadata,
            boolean hasServer,
            List<Connection> connections) {

        public Peer withoutConnectionTo(PeerKey other) {
            List<Connection> remaining = connections.stream()
                    .filter(link -> !link.peer().equals(other))
                    .toList();
            return new Peer(key, description, identityMetadata, hasServer, remaining);
        }
    }

    private PresenceJson() {}

    /**
     * Returns the remote peers of a mesh.
     *
     * @param identityMetadata returns the metadata that a directly connected peer has proved. The other peers are shown
     *     with their attestations
     */
    public static List<Peer> others(PresenceGraph mesh, Function<PeerKey, Value.Struct> identityMetadata, long nowMs) {
        return mesh.others().stream()
                .map(member -> new Peer(
                        member.key().toString(),
                        member.description(),
                        identityMetadata(member, identityMetadata.apply(member.key()), nowMs),
                        member.hasServer(),
                        member.connections()))
                .toList();
    }

    private static Value.Struct identityMetadata(PresenceGraph.Member member, Value.Struct provedByLink, long nowMs) {
        Attestation attested = member.identityAt(nowMs);
        return attested == null || provedByLink.size() > 0
                ? provedByLink
                : attested.asGrant().metadata();
    }

    public static String graph(Peer local, List<Peer> remote) {
        return "{\"localPeer\":" + peer(local) + ",\"remotePeers\":"
                + array(remote.stream().sorted(Comparator.comparing(Peer::key)).map(PresenceJson::peer)) + "}";
    }

    public static String peer(Peer peer) {
        PeerDescription self = peer.description() == null ? new PeerDescription("", "", "", "") : peer.description();
        return "{\"peerKey\":" + text(peer.key())
                + ",\"deviceName\":" + text(self.deviceName())
                + ",\"os\":" + textOrNull(self.os())
                + ",\"dittoSdkVersion\":" + textOrNull(self.release())
                + ",\"isConnectedToDittoServer\":" + peer.hasServer()
                + ",\"isCompatible\":" + (self.release().isEmpty() ? "null" : "true")
                + ",\"peerMetadata\":" + Json.write(metadata(self.metadata()))
                + ",\"identityServiceMetadata\":" + Json.write(peer.identityMetadata())
                + ",\"connections\":"
                // Each connection begins with its id, so this sorts them by id.
                + array(peer.connections().stream()
                        .map(link -> connection(peer.key(), link))
                        .sorted())
                + "}";
    }

    /** Returns the JSON name of a transport that the engine calls {@code tcp}, {@code websocket} and so on. */
    public static String connectionType(String transport) {
        return switch (transport.toLowerCase(Locale.ROOT)) {
            case "bluetooth" -> "Bluetooth";
            case "wifi-aware" -> "P2PWiFi";
            case "websocket", "ws" -> "WebSocket";
            default -> "AccessPoint";
        };
    }

    private static String connection(String own, Connection link) {
        List<String> ends = Stream.of(own, link.peer().toString()).sorted().toList();
        String type = connectionType(link.transport());
        return "{\"id\":" + text(String.join(":", ends) + ":" + type) + ",\"peer1\":" + text(ends.getFirst())
                + ",\"peer2\":" + text(ends.getLast()) + ",\"connectionType\":" + text(type) + "}";
    }

    /**
     * Parses the metadata of a remote peer, which may be any string. Returns an empty object unless it is a JSON
     * object.
     */
    public static Value.Struct metadata(String json) {
        try {
            return !json.isEmpty() && Json.parse(json) instanceof Value.Struct object ? object : Value.Struct.EMPTY;
        } catch (MalformedException notJson) {
            return Value.Struct.EMPTY;
        }
    }

    private static String text(String text) {
        return Json.write(Value.of(text));
    }

    private static String textOrNull(String text) {
        return text.isEmpty() ? "null" : text(text);
    }

    private static String array(Stream<String> elements) {
        return elements.collect(Collectors.joining(",", "[", "]"));
    }
}
